/* anomaly.c - the help texts of anomalies and properties (anomaly.h). "Cycle" means a cycle in the serialization
 * graph, which has an edge from each committed transaction to the transactions that must follow it in a serial
 * order. */
#include "sim/schedules/judge/anomaly.h"

#include <string.h>

const struct anomaly_text anomaly_texts[ANOMALY_COUNT] = {
    [ANOMALY_P0] =
        {"P0", "dirty write",
         "A transaction overwrites a row that another unfinished transaction has written. If the first writer rolls "
         "back, it is unclear which value to restore. Related rows can also end up with values from different "
         "transactions. Defined by locks (Berenson et al.), every isolation level prevents this, because it holds "
         "write locks to the end. Defined by outcome (Adya), the levels forbid only the harm, such as a write cycle (G0).",
         "w1(x) w2(x) w2(y) c2 w1(y) c1"},
    [ANOMALY_P1] =
        {"P1", "dirty read, broad sense",
         "A transaction reads a row that another unfinished transaction has written. This does harm if the writer "
         "later rolls back or writes the row again. By locks, READ COMMITTED and stronger levels prevent it. With several "
         "versions of each row, the reader gets an older, committed version instead.",
         "w1(x) r2(x) a1 c2"},
    [ANOMALY_P2] =
        {"P2", "non-repeatable read, broad sense",
         "A transaction writes a row that another unfinished transaction has read. If the reader reads the row "
         "again, it gets a different value. Read locks that are held to the end (REPEATABLE READ by locking) prevent "
         "this. A snapshot allows the write and shows the reader the old value.",
         "r1(x) w2(x) c2 r1(x) c1"},
    [ANOMALY_P3] =
        {"P3", "phantom, broad sense",
         "A transaction reads all rows that match a condition. Before it ends, another transaction inserts, deletes "
         "or updates a row that matches before or after the change. The same query would then return a different "
         "result. Locks on the rows found do not keep out new rows. Locks on ranges or conditions do.",
         "q1(P) i2(z,5) c2 q1(P) c1"},
    [ANOMALY_P4] =
        {"P4", "lost update",
         "T1 reads a row, T2 writes it, and then T1 writes a value based on its earlier read. T2's update is lost. "
         "Example: two clerks each sell a seat, read 10 and write 11, so only one sale is counted. READ COMMITTED "
         "allows this. REPEATABLE READ, snapshots with first-updater-wins, FOR UPDATE and updates within one "
         "statement prevent it. A write such as w1(x,+=1) builds on T2's value, so it loses nothing.",
         "r1(x) r2(x) w2(x) c2 w1(x) c1"},
    [ANOMALY_A5A] =
        {"A5A", "read skew",
         "T1 reads one row. T2 changes that row and a second row, and commits. Then T1 reads the second row and sees "
         "only half of the change, such as a transfer that has left one account but not reached the other. A "
         "snapshot prevents this, and so do read locks that are held to the end.",
         "r1(x) w2(x) w2(y) c2 r1(y) c1"},
    [ANOMALY_A5B] =
        {"A5B", "write skew",
         "Two transactions each read a row that the other is about to write. They write different rows, and both "
         "commit. Each alone preserves a rule, such as that at least one doctor stays on call. Together they break "
         "it, although neither overwrites the other. Snapshot isolation allows this. Serializable levels prevent it.",
         "r1(x) r2(y) w1(y) w2(x) c1 c2"},
    [ANOMALY_G0] =
        {"G0", "write cycle",
         "A dependency cycle that consists only of overwrites: T2 overwrites T1 on one row, and T1 overwrites T2 on "
         "another. The rows end up with values from different transactions. Every level prevents this, even READ "
         "UNCOMMITTED.",
         "w1(x) w2(x) w2(y) c2 w1(y) c1"},
    [ANOMALY_G1A] =
        {"G1a", "aborted read",
         "A committed transaction has read a write that was rolled back, so it used a value that was never "
         "committed. A writer that is unfinished at the end of the schedule counts as rolled back. READ COMMITTED "
         "prevents this.",
         "w1(x) r2(x) c2 a1"},
    [ANOMALY_G1B] =
        {"G1b", "intermediate read",
         "A committed transaction has read a value that its writer replaced before committing. The reader saw an "
         "intermediate state between two of the writer's statements. READ COMMITTED prevents this.",
         "w1(x,1) r2(x) w1(x,2) c1 c2"},
    [ANOMALY_G1C] =
        {"G1c", "circular information flow",
         "A dependency cycle in which each transaction reads or overwrites a write of the previous one. Example: T2 "
         "reads from T1 and T1 reads from T2, so neither can come first in a serial order. A write cycle (G0) counts "
         "too. READ COMMITTED prevents this.",
         "w1(x) w2(y) r1(y) r2(x) c1 c2"},
    [ANOMALY_G_SINGLE] =
        {"G-single", "cycle with a single overwritten read",
         "A dependency cycle with exactly one read-write edge: a transaction read data that another overwrote later. "
         "In all other edges, a transaction reads or overwrites a write. Lost update and read skew are examples: one "
         "transaction depends on the states both before and after another. Snapshot isolation prevents this. "
         "REPEATABLE READ prevents it for rows that are read by key.",
         "r1(x) w2(x) w2(y) c2 r1(y) c1"},
    [ANOMALY_G2_ITEM] =
        {"G2-item", "cycle with overwritten reads of rows",
         "A dependency cycle with at least one read-write edge: a transaction read a row that another overwrote "
         "later. Write skew has two such edges. Lost update and read skew have one. Adya's REPEATABLE READ (PL-2.99) "
         "and serializable levels prevent this. Snapshot isolation does not.",
         "r1(x) r2(y) w1(y) w2(x) c1 c2"},
    [ANOMALY_G2] =
        {"G2", "cycle with overwritten reads of conditions, or of rows",
         "A dependency cycle with at least one read-write edge on a row or a condition. Either a transaction read a "
         "row that another overwrote later, or it queried a condition and another changed which rows match (a "
         "phantom). Every cycle is G1c or G2. Only serializable levels prevent G2.",
         "q1(P) q2(P) i1(y,1) i2(z,1) c1 c2"},
};

void anomaly_add_title(enum anomaly_name name, struct text *out) {
    text_add_bytes(out, anomaly_texts[name].title, strcspn(anomaly_texts[name].title, ","));
}

void anomaly_add_name(enum anomaly_name name, struct text *out) {
    anomaly_add_title(name, out);
    text_add(out, " (%s)", anomaly_texts[name].name);
}

const struct anomaly_text property_texts[] = {
    {"conflict-serializable", "a conflict graph without a cycle",
     "Two steps conflict if they belong to different transactions, access the same row, and at least one writes "
     "it. For each conflict between committed transactions, draw an arrow from the transaction of the earlier "
     "step to the other. If the arrows form no cycle, the schedule is equivalent to running the transactions one "
     "by one along the arrows. If they form a cycle, no serial order preserves all conflicts.",
     "r1(y) w1(x) w2(x) w2(y) c2 c1"},
    {"view-serializable", "the same reads and last writes as in a serial order",
     "The committed transactions have a serial order in which every read sees the same writer and every row has "
     "the same last writer as in the schedule. Every conflict-serializable schedule is view-serializable. Other "
     "schedules can be so only with blind writes (writes without a read), or if a transaction writes a row "
     "several times, because its writes are not distinguished. The test tries all orders, so it is run for at "
     "most 8 transactions.",
     "r1(x) w2(x) w1(x) w3(x)"},
    {"recoverable", "writers commit before their readers",
     "A transaction commits only after all transactions whose writes it has read. So if a writer rolls back, its "
     "readers can still be rolled back too.",
     "w1(x) r2(x) c1 c2"},
    {"cascadeless", "only committed writes are read",
     "Transactions read only committed writes, so a rollback never forces a reader to roll back too. A "
     "cascadeless schedule is also recoverable.",
     "w1(x) w2(x) c1 c2"},
    {"strict", "uncommitted writes are neither read nor overwritten",
     "No transaction reads or overwrites a row that another unfinished transaction has written. So a rollback "
     "can simply restore the previous value. A strict schedule is also cascadeless.",
     "r1(x) w2(x) c2 w1(x) c1"},
    {"rigorous", "strict, and rows are not written until their readers end",
     "The schedule is strict, and no transaction writes a row that another unfinished transaction has read. "
     "Two-phase locking produces such schedules if it holds all locks to the end. The order of the commits is "
     "then a serial order.",
     "r1(x) r2(x) c2 w1(x) c1"},
};
const unsigned property_text_count = sizeof property_texts / sizeof property_texts[0];
