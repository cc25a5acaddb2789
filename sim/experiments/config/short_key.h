/* short_key.h - keys without a section: `clients` for system.terminals, `cpus` for system.cpus.
 *
 * A word is sought among the aliases, and then in [experiment], [system], [cost] and [restart]. These words mean the same
 * in every experiment. sweep_resolve continues the search in the experiment's workload and algorithms.
 * Letter case does not matter, and a hyphen stands for an underscore. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_SHORT_KEY_H
#define CCSIM_EXPERIMENTS_CONFIG_SHORT_KEY_H

#include "sim/core/base/text/text.h"

struct short_key_alias {
    const char *word, *key;
};
/* The first alias of a key is its usual name. */
extern const struct short_key_alias short_key_aliases[];
extern const size_t short_key_alias_count;

/* A row of a table that maps several words to one text. An empty row ends the table. */
enum { SHORT_KEY_WORDS_MAX = 12 };
struct short_key_words {
    const char *words[SHORT_KEY_WORDS_MAX];
    const char *text;
};
/* Returns the text of the first row that has the word, or NULL. Letter case matters only in a flag such as -T. */
const char *short_key_look_up(const struct short_key_words *table, const char *word);

/* Returns the short key for an everyday word, such as `cpus` for `cores`, or NULL. A synonym applies only if the
 * experiment has no key or variable of that name. */
const char *short_key_synonym(const char *word);

/* Returns the key of an alias, or NULL. */
const char *short_key_alias(const char *word);
/* Returns the full key that `job_rate` or `workers` has under a job rate, or NULL for any other word.
 *
 * A job rate is short for two settings: system.arrival_rate, and workload.rate_counts = jobs. Each arrival is then one job,
 * which queues for a worker as a transaction queues for a connection. So the word `workers` then means system.mpl. */
const char *short_key_of_jobs(const char *word);
/* Returns the key's first alias, or else the part behind its section. */
const char *short_key_usual(const char *key);
/* Returns clients, rate or pool for these three keys, and any other key unchanged. */
const char *short_key_shown(const char *key);

/* Adds the full key of a word that means the same in every experiment. Returns false for any other word. */
bool short_key_fixed(const char *word, struct text *key);

/* Adds the key's own name: `rows` for workload.rows, and `page` for the variable `transaction.read.let page[12]`. */
void short_key_add_name(const char *key, struct text *out);
/* Whether `word` is the key's own name. */
bool short_key_is_name(const char *word, const char *key);

/* Whether an argument, which is WORD or WORD=VALUE, can mean the full key. `key` may be NULL. */
bool short_key_names(const char *argument, const char *key);
/* Like short_key_names, but also accepts a synonym. */
bool short_key_describes(const char *argument, const char *key);

#endif
