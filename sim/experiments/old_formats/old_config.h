/* old_config.h - lets a config that a version up to 1.4.0 has stored keep its meaning.
 *
 * Such a config lists the values of its keys, but two of its rules had no value to list: `occ` validated serially,
 * and `lock_release = auto` let some algorithms release their rows before the log flush. */
#ifndef CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_CONFIG_H
#define CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_CONFIG_H

/* Returns the config of a manifest or a journal with the lines that state its defaults. A later config stays as it is.
 * The caller frees the result. */
char *old_config_convert(const char *config);

#endif
