/* flaw.h - the anomalies that the certifier counts: the classes of Adya (1999) and three common names. The result
 * columns use the same names. */
#ifndef CCSIM_CORE_CERTIFIER_FLAW_H
#define CCSIM_CORE_CERTIFIER_FLAW_H

enum flaw {
    FLAW_G0, /* Adya's classes. A commit that closes cycles counts only in the simplest class. */
    FLAW_G1A,
    FLAW_G1B,
    FLAW_G1C,
    FLAW_G_SINGLE,
    FLAW_G2_ITEM,
    FLAW_G2,
    FLAW_LOST_UPDATE, /* The common names are counted in addition to the class. */
    FLAW_WRITE_SKEW,
    FLAW_PHANTOM,
    FLAW_COUNT
};

/* A cycle of one rw edge and one wr edge: one transaction has missed a write of the other, and has seen a write of it. */
struct flaw_split {
    bool found, is_on_one_row;
    int tables[2]; /* the tables of the two edges */
};

struct flaw_text {
    const char *name, *title;
};

/* Indexed by enum flaw. `name` is an identifier such as "g_single". `title` appears in messages. */
extern const struct flaw_text flaw_texts[FLAW_COUNT];

#endif
