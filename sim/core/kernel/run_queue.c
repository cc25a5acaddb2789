#include "sim/core/kernel/run_queue.h"

#include "sim/core/base/assertion.h"

/* ---- The heap ---- */

static bool precedes(const struct run_queue_entry *a, const struct run_queue_entry *b) {
    if (a->time_ns != b->time_ns) {
        return a->time_ns < b->time_ns;
    }
    return a->arrival < b->arrival;
}

static void put(struct run_queue *queue, size_t place, struct run_queue_entry *entry) {
    queue->waiting.items[place] = entry;
    entry->place = place;
}

/* Fills a vacant place of the heap with the entry, and moves it up or down until the heap is in order. */
static void sift(struct run_queue *queue, size_t place, struct run_queue_entry *entry) {
    struct run_queue_entry *const *heap = queue->waiting.items;
    size_t count = queue->waiting.count;

    while (place > 0 && precedes(entry, heap[(place - 1) / 2])) {
        size_t parent = (place - 1) / 2;
        put(queue, place, heap[parent]);
        place = parent;
    }

    for (size_t child = 2 * place + 1; child < count; child = 2 * place + 1) {
        if (child + 1 < count && precedes(heap[child + 1], heap[child])) {
            child++;
        }
        if (precedes(entry, heap[child])) {
            break;
        }
        put(queue, place, heap[child]);
        place = child;
    }
    put(queue, place, entry);
}

static void remove_waiting(struct run_queue *queue, const struct run_queue_entry *entry) {
    CHECK(entry->place < queue->waiting.count && queue->waiting.items[entry->place] == entry);
    queue->waiting.count--;
    struct run_queue_entry *last = queue->waiting.items[queue->waiting.count];
    if (last != entry) {
        sift(queue, entry->place, last);
    }
}

struct run_queue_entry *run_queue_first(const struct run_queue *queue) {
    return queue->waiting.count > 0 ? queue->waiting.items[0] : NULL;
}

void run_queue_free(struct run_queue *queue) { vector_free(&queue->waiting); }

/* ---- The order of arrival ---- */

static void link_newest(struct run_queue *queue, struct run_queue_entry *entry) {
    entry->arrival = queue->arrivals++;
    entry->older = queue->newest;
    entry->newer = NULL;

    if (queue->newest != NULL) {
        queue->newest->newer = entry;
    } else {
        queue->oldest = entry;
    }
    queue->newest = entry;
}

static void unlink_entry(struct run_queue *queue, const struct run_queue_entry *entry) {
    if (entry->older != NULL) {
        entry->older->newer = entry->newer;
    } else {
        queue->oldest = entry->newer;
    }

    if (entry->newer != NULL) {
        entry->newer->older = entry->older;
    } else {
        queue->newest = entry->older;
    }
}

struct run_queue_entry *run_queue_oldest(const struct run_queue *queue) {
    CHECK(queue->oldest != NULL && queue->waiting.count > 0);
    return queue->oldest == queue->running ? queue->oldest->newer : queue->oldest;
}

/* ---- Times and lags ---- */

static void count_time(struct run_queue *queue, int64_t now_ns) {
    if (queue->running != NULL) {
        queue->running->time_ns += now_ns - queue->counted_ns;
        queue->sum_ns += now_ns - queue->counted_ns;
    }
    queue->counted_ns = now_ns;
}

void run_queue_add(struct run_queue *queue, struct run_queue_entry *entry, int64_t now_ns) {
    count_time(queue, now_ns);

    /* The new entry shifts the mean. This time gives it its lag behind the shifted mean. */
    entry->time_ns = 0;
    if (queue->length > 0) {
        entry->time_ns = (queue->sum_ns - entry->lag_ns) / queue->length - entry->lag_ns;
    }
    link_newest(queue, entry);

    queue->sum_ns += entry->time_ns;
    queue->length++;
    vector_push(&queue->waiting, entry);
    sift(queue, queue->waiting.count - 1, entry);
}

void run_queue_remove(struct run_queue *queue, struct run_queue_entry *entry, int64_t now_ns, int64_t lag_max_ns) {
    count_time(queue, now_ns);
    entry->lag_ns = queue->sum_ns / queue->length - entry->time_ns;
    if (entry->lag_ns > lag_max_ns) {
        entry->lag_ns = lag_max_ns;
    } else if (entry->lag_ns < -lag_max_ns) {
        entry->lag_ns = -lag_max_ns;
    }

    unlink_entry(queue, entry);
    queue->sum_ns -= entry->time_ns;
    queue->length--;
    if (entry == queue->running) {
        queue->running = NULL;
    } else {
        remove_waiting(queue, entry);
    }
}

void run_queue_choose(struct run_queue *queue, int64_t now_ns) {
    count_time(queue, now_ns);
    struct run_queue_entry *first = run_queue_first(queue);
    if (first == NULL) {
        return;
    }

    if (queue->running == NULL) {
        remove_waiting(queue, first);
        queue->running = first;
    } else if (precedes(first, queue->running)) {
        sift(queue, 0, queue->running);
        queue->running = first;
    }
}

bool run_queue_running_is_ahead(struct run_queue *queue, int64_t now_ns) {
    count_time(queue, now_ns);
    return queue->running->time_ns * queue->length > queue->sum_ns;
}
