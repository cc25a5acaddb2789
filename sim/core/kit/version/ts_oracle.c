#include "sim/core/kit/version/ts_oracle.h"

#include <sys/param.h>

#include "sim/core/kernel/net.h"

enum { TIMESTAMP_STEP = 2 }; /* so a timestamp plus 1 is never issued */

void ts_oracle_start(const struct cc *cc, struct ts_oracle *oracle, int64_t tick_ns, int64_t per_tick) {
    *oracle = (struct ts_oracle){
        .tick_ns = tick_ns, .per_tick = per_tick, .batches = mem_new(cc->sites, sizeof *oracle->batches)};
    for (uint32_t site = 0; site < cc->sites; site++) {
        oracle->batches[site].leaves_ns = -1;
    }
}

void ts_oracle_stop(struct ts_oracle *oracle) { mem_free(oracle->batches); }

int64_t ts_oracle_issue(struct cc *cc, struct ts_oracle *oracle) {
    int64_t now_ns = cc->harness->now(cc->harness->world);
    oracle->last_ts = MAX(now_ns, oracle->last_ts) + TIMESTAMP_STEP;
    cc->counts.timestamps++;
    return oracle->last_ts;
}

/* Returns the gateway's first request that leaves at `now_ns` or later. */
static const struct ts_batch *next_batch(struct cc *cc, struct ts_oracle *oracle, uint32_t gateway, int64_t now_ns) {
    struct ts_batch *batch = &oracle->batches[gateway];
    if (batch->leaves_ns < now_ns) {
        batch->leaves_ns = MAX(batch->returns_ns, now_ns);
        batch->arrives_ns = batch->leaves_ns + net_delay(cc->net, gateway, cc->oracle_site);
        batch->returns_ns = batch->arrives_ns + net_delay(cc->net, cc->oracle_site, gateway);
    }
    return batch;
}

/* Uses up one timestamp of the current tick. Returns false if none is left. */
static bool take_from_tick(struct ts_oracle *oracle, int64_t now_ns) {
    if (now_ns >= oracle->tick_end_ns) {
        oracle->tick_end_ns = now_ns - now_ns % oracle->tick_ns + oracle->tick_ns;
        oracle->left = oracle->per_tick;
    }

    oracle->left--;
    return oracle->left >= 0;
}

/* Takes the request through its stages. Returns the delay after which to call again, or 0 when the timestamp
 * has reached the gateway. */
int64_t ts_oracle_fetch(struct cc *cc, struct ts_oracle *oracle, uint32_t gateway, struct ts_request *request,
                        int64_t *ts) {
    if (cc->timeless) {
        *ts = ts_oracle_issue(cc, oracle);
        return 0;
    }

    int64_t now_ns = cc->harness->now(cc->harness->world);
    if (request->stage == TS_IDLE) {
        const struct ts_batch *batch = next_batch(cc, oracle, gateway, now_ns);
        *request = (struct ts_request){
            .since_ns = now_ns, .way_back_ns = batch->returns_ns - batch->arrives_ns, .stage = TS_SENT};
        if (batch->arrives_ns > now_ns) {
            return batch->arrives_ns - now_ns;
        }
    }

    if (request->stage == TS_SENT) {
        if (!take_from_tick(oracle, now_ns)) {
            /* The oracle has used up the timestamps of this tick. */
            return oracle->tick_end_ns - now_ns;
        }
        *ts = ts_oracle_issue(cc, oracle);
        cc->counts.timestamp_ns += (uint64_t)(now_ns + request->way_back_ns - request->since_ns);
        request->stage = TS_ISSUED;
        if (request->way_back_ns > 0) {
            return request->way_back_ns;
        }
    }

    request->stage = TS_IDLE;
    return 0;
}
