/* smallbank_books.c - detects the read-only anomaly in smallbank. smallbank_books.h explains the method. */
#include "workloads/benchmarks/smallbank_books.h"

#include "sim/core/base/memory.h"

enum { CHANGES_KEPT = 4 };

struct book {
    struct judged changes[CHANGES_KEPT]; /* ring buffer of the latest changes; number 0: unused entry */
    struct observed newest;
    uint32_t next;
};

void books_open(struct books *books, size_t customers) {
    books->items = mem_new(customers, sizeof *books->items);
    books->contradictions = 0;
}

void books_close(struct books *books) { mem_free(books->items); }

static bool contradicts(struct observed observed, struct judged judged) {
    bool saw_change = observed.checking >= judged.number;
    if (saw_change) {
        return observed.savings < judged.from;
    }
    return observed.savings >= judged.before;
}

void books_judge(struct books *books, size_t customer, struct judged judged) {
    struct book *book = &books->items[customer];
    if (contradicts(book->newest, judged)) {
        books->contradictions++;
    }
    book->changes[book->next % CHANGES_KEPT] = judged;
    book->next++;
}

void books_observe(struct books *books, size_t customer, struct observed observed) {
    struct book *book = &books->items[customer];
    for (int i = 0; i < CHANGES_KEPT; i++) {
        if (book->changes[i].number > 0 && contradicts(observed, book->changes[i])) {
            books->contradictions++;
            break;
        }
    }

    if (observed.savings > book->newest.savings) {
        book->newest = observed;
    }
}
