/* sql_arena.h - memory for trees and programs. All blocks of an arena are freed together. */
#ifndef CCSIM_SQL_DATA_SQL_ARENA_H
#define CCSIM_SQL_DATA_SQL_ARENA_H

#include <stddef.h>

/* {0} is an empty arena. */
struct sql_arena {
    void *slabs;
    char *next, *end;
};

void *sql_arena_new(struct sql_arena *arena, size_t count, size_t size); /* zeroed */
void *sql_arena_copy(struct sql_arena *arena, const void *bytes, size_t size);
char *sql_arena_string(struct sql_arena *arena, const char *bytes, size_t length); /* adds the terminator */
void sql_arena_free(struct sql_arena *arena);
/* sql_arena_return frees the blocks that are younger than the mark. */
struct sql_arena sql_arena_mark(struct sql_arena *arena);
void sql_arena_return(struct sql_arena *arena, struct sql_arena mark);

/* The members of a growable array in an arena. A copy of the struct shares the items, so only one of them may grow. */
#define SQL_LIST(type) \
    type *items;       \
    size_t count, capacity

/* Appends `value`, which must not change the list itself. */
#define sql_push(arena, list, value)                                                                          \
    do {                                                                                                      \
        if ((list)->count == (list)->capacity) {                                                              \
            (list)->items = sql_arena_grow((arena), (list)->items, &(list)->capacity, sizeof *(list)->items); \
        }                                                                                                     \
        (list)->items[(list)->count] = (value);                                                               \
        (list)->count++;                                                                                      \
    } while (0)

/* Appends the items of another list. */
#define sql_push_all(arena, list, other)                       \
    for (size_t pushed = 0; pushed < (other)->count; pushed++) \
    sql_push(arena, list, (other)->items[pushed])

void *sql_arena_grow(struct sql_arena *arena, const void *items, size_t *capacity, size_t size);

#endif
