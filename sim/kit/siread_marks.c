#include "sim/kit/siread_marks.h"

#include "sim/base/check.h"

struct siread_record *siread_tail_of(struct record *record) {
    return record_tail(record);
}

struct siread *siread_mark_of(struct siread_table *table, struct serial *serial, struct row *row) {
    if (row->mark != 0) {
        return (struct siread *)(uintptr_t)row->mark;
    }
    struct siread_record *tail = siread_tail_of(row->record);
    struct siread *mark = pool_get(&table->marks);
    *mark = (struct siread){.next = tail->marks,
                            .own_next = serial->marks,
                            .owner = serial,
                            .table = row->table,
                            .record = store_record(table->cc->store, row->table, row->key),
                            .key = row->key};
    if (tail->marks != NULL) {
        tail->marks->previous = mark;
    }
    tail->marks = mark;
    serial->marks = mark;
    row->mark = (uint64_t)(uintptr_t)mark;
    return mark;
}

void siread_note_write(struct siread *mark) {
    if (mark->writes) {
        return;
    }
    struct siread_record *tail = siread_tail_of(mark->record);
    mark->writes = true;
    mark->write_next = tail->write_marks;
    if (tail->write_marks != NULL) {
        tail->write_marks->write_previous = mark;
    }
    tail->write_marks = mark;
}

static void unlink_write(struct siread *mark) {
    if (mark->write_previous != NULL) {
        mark->write_previous->write_next = mark->write_next;
    } else {
        siread_tail_of(mark->record)->write_marks = mark->write_next;
    }
    if (mark->write_next != NULL) {
        mark->write_next->write_previous = mark->write_previous;
    }
}

/* Removes the mark from its record and frees it. The caller removes it from the transaction's list. */
static void drop_mark(struct siread_table *table, struct siread *mark) {
    if (mark->writes) {
        unlink_write(mark);
    }
    if (mark->previous != NULL) {
        mark->previous->next = mark->next;
    } else {
        siread_tail_of(mark->record)->marks = mark->next;
    }
    if (mark->next != NULL) {
        mark->next->previous = mark->previous;
    }
    store_release(table->cc->store, mark->table, mark->key, mark->record);
    pool_put(&table->marks, mark);
}

static void add_area(struct siread_table *table, struct serial *serial, int of, int64_t first, int64_t last,
                     bool page) {
    struct siread_area *area = pool_get(&table->area_pool);
    *area = (struct siread_area){.next = table->areas[of],
                                 .own_next = serial->areas,
                                 .owner = serial,
                                 .first = first,
                                 .last = last,
                                 .table = of,
                                 .page = page};
    if (area->next != NULL) {
        area->next->previous = area;
    }
    table->areas[of] = area;
    if (area->own_next != NULL) {
        area->own_next->own_previous = area;
    }
    serial->areas = area;
}

static void drop_area(struct siread_table *table, struct siread_area *area) {
    if (area->previous != NULL) {
        area->previous->next = area->next;
    } else {
        table->areas[area->table] = area->next;
    }
    if (area->next != NULL) {
        area->next->previous = area->previous;
    }
    if (area->own_previous != NULL) {
        area->own_previous->own_next = area->own_next;
    } else {
        area->owner->areas = area->own_next;
    }
    if (area->own_next != NULL) {
        area->own_next->own_previous = area->own_previous;
    }
    pool_put(&table->area_pool, area);
}

void siread_drop_all_marks(struct siread_table *table, struct serial *serial) {
    if (serial->txn != NULL) {
        for (size_t i = 0; i < serial->txn->rows.count; i++) {
            serial->txn->rows.items[i].mark = 0;
        }
    }
    for (struct siread *next, *mark = serial->marks; mark != NULL; mark = next) {
        next = mark->own_next;
        drop_mark(table, mark);
    }
    serial->marks = NULL;
    while (serial->areas != NULL) {
        drop_area(table, serial->areas);
    }
}

bool siread_is_covered(const struct serial *serial, int of, int64_t first, int64_t last) {
    for (const struct siread_area *area = serial->areas; area != NULL; area = area->own_next) {
        if (area->table == of && area->first <= first && last <= area->last) {
            return true;
        }
    }
    return false;
}

/* Removes the transaction's read marks on the keys first .. last, after an area has replaced them. */
static void absorb(struct siread_table *table, struct serial *serial, const struct table *of, int64_t first,
                   int64_t last) {
    struct siread **link = &serial->marks;
    while (*link != NULL) {
        struct siread *mark = *link;
        bool inside = mark->table == of && mark->key >= first && mark->key <= last;
        mark->reads = mark->reads && !inside;
        if (mark->reads || mark->writes) {
            link = &mark->own_next;
            continue;
        }
        struct row *row = txn_find_row(serial->txn, of, mark->key);
        CHECK(row != NULL);
        row->mark = 0;
        *link = mark->own_next;
        drop_mark(table, mark);
    }
}

static void promote_to_table(struct siread_table *table, struct serial *serial, const struct table *of) {
    for (struct siread_area *next, *area = serial->areas; area != NULL; area = next) {
        next = area->own_next;
        if (area->table == of->index) {
            drop_area(table, area);
        }
    }
    add_area(table, serial, of->index, INT64_MIN, INT64_MAX, false);
    absorb(table, serial, of, INT64_MIN, INT64_MAX);
}

static void promote_to_page(struct siread_table *table, struct serial *serial, const struct table *of, int64_t page) {
    int64_t pages = 0;
    add_area(table, serial, of->index, page * PAGE_ROWS, page * PAGE_ROWS + PAGE_ROWS - 1, true);
    absorb(table, serial, of, page * PAGE_ROWS, page * PAGE_ROWS + PAGE_ROWS - 1);
    for (const struct siread_area *area = serial->areas; area != NULL; area = area->own_next) {
        pages += area->table == of->index && area->page;
    }
    if (pages > table->max_marks / 2) {
        promote_to_table(table, serial, of);
    }
}

void siread_count_mark(struct siread_table *table, struct serial *serial, const struct table *of, int64_t key) {
    int64_t page = key / PAGE_ROWS - (key % PAGE_ROWS < 0);
    size_t at = serial->pages.count;
    while (at > 0 && (serial->pages.items[at - 1].table != of->index || serial->pages.items[at - 1].number != page)) {
        at--;
    }
    if (at == 0) {
        struct siread_page first = {.table = of->index, .number = page, .rows = 1};
        vector_push(&serial->pages, first);
        at = serial->pages.count;
    } else {
        serial->pages.items[at - 1].rows++;
    }
    if (serial->pages.items[at - 1].rows > table->max_marks) {
        serial->pages.items[at - 1].rows = 0;
        promote_to_page(table, serial, of, page);
    }
}

void siread_scan(struct siread_table *table, struct serial *serial, const struct table *of, int64_t first,
                 int64_t last) {
    if (!serial->safe && !siread_is_covered(serial, of->index, first, last)) {
        add_area(table, serial, of->index, first, last, false);
    }
}
