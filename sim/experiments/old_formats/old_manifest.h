/* old_manifest.h - converts the config of a manifest, and two facts that versions up to 0.6.0 have only in sentences.
 *
 * No other code searches the words of a stored result. */
#ifndef CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_MANIFEST_H
#define CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_MANIFEST_H

#include <jansson.h>

/* Changes a parsed manifest in place. A later manifest stays as it is. */
void old_manifest_convert(json_t *manifest);

#endif
