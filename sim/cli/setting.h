/* setting.h - converts the KEY=VALUE of a flag to the form that printed and stored commands have. */
#ifndef CCSIM_CLI_SETTING_H
#define CCSIM_CLI_SETTING_H

/* Returns the full key if the word means the same in every experiment. Otherwise it returns the word, with underscores for
 * the hyphens in an option's name. The results of both functions stay valid until the program ends. */
const char *setting_key(const char *word);

/* Gives a bare duration or warm-up the unit s, and each bare rate the unit /s. `key` comes from setting_key. */
const char *setting_value(const char *key, const char *value);

#endif
