/* unknown_word.h - says what an unknown command or workload may mean. Each function returns the end of a message, or NULL. */
#ifndef CCSIM_CLI_UNKNOWN_WORD_H
#define CCSIM_CLI_UNKNOWN_WORD_H

const char *unknown_word_as_command(const char *word);
const char *unknown_word_as_workload(const char *word);
const char *unknown_word_in_manual(const char *word);

#endif
