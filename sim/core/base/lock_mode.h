/* lock_mode.h - lock modes, their compatibility and their order of strength.
 *
 *     mode  compatible with   meaning
 *     IS    IS IX S U SIX     intention to take S on parts of the granule
 *     IX    IS IX             intention to take U or X on parts of the granule
 *     S     IS S U            read
 *     U     IS S              read now, write later
 *     SIX   IS                S and IX together
 *     X     none              write
 *
 * Mode A covers mode B if every mode that conflicts with B also conflicts with A. This order is a lattice:
 *     NONE < IS < IX < SIX < X   and   IS < S < U < SIX.
 * The join of two modes is the weakest mode that covers both. For example, the join of IX and S is SIX.
 *
 * Gray, Lorie, Putzolu, Traiger, "Granularity of locks and degrees of consistency in a shared data base" (1976).
 * Differs from the paper: it has no U. In some later books a granted U blocks new readers. Here it admits them. */
#ifndef CCSIM_CORE_BASE_LOCK_MODE_H
#define CCSIM_CORE_BASE_LOCK_MODE_H

#include <stdint.h>

/* The modes for rows come first. The intention modes are used only on pages, tables and the database. */
enum lock_mode { MODE_NONE, MODE_S, MODE_U, MODE_X, MODE_IS, MODE_IX, MODE_SIX, MODE_COUNT };
enum { LOCK_DIRECT = MODE_X + 1 }; /* the number of modes without an intention, MODE_NONE included */

extern const char *const lock_mode_names[MODE_COUNT];

/* Bit m of lock_conflicts[mode] is set if `mode` conflicts with mode m. */
extern const uint8_t lock_conflicts[MODE_COUNT];
extern const uint8_t lock_joins[MODE_COUNT][MODE_COUNT], lock_directs[MODE_COUNT];

static inline bool lock_conflict(enum lock_mode a, enum lock_mode b) { return (lock_conflicts[a] >> b & 1) != 0; }

/* The weakest mode that covers both. */
static inline enum lock_mode lock_join(enum lock_mode a, enum lock_mode b) { return (enum lock_mode)lock_joins[a][b]; }

static inline bool lock_covers(enum lock_mode strong, enum lock_mode weak) { return lock_join(strong, weak) == strong; }

/* The mode without its intention: S for SIX, MODE_NONE for IS and IX. */
static inline enum lock_mode lock_direct(enum lock_mode mode) { return (enum lock_mode)lock_directs[mode]; }

/* The intention that a lock of this mode needs on the enclosing granules. */
static inline enum lock_mode lock_intention(enum lock_mode mode) {
    if (mode == MODE_NONE) {
        return MODE_NONE;
    }
    bool only_reads = mode == MODE_S || mode == MODE_IS;
    return only_reads ? MODE_IS : MODE_IX;
}

#endif
