/* flags.h - converts the values of flags to their standard spelling before a command sees them. */
#ifndef CCSIM_CLI_FLAGS_H
#define CCSIM_CLI_FLAGS_H

/* Returns the value of the flag with the long name `flag`. The result stays valid until the program ends.
 * A decimal comma or a thousands separator in a number ends the program with a usage error. */
char *flags_spelling(const char *command, const char *flag, char *text);

#endif
