/* sha256.h - SHA-256 (FIPS 180-4). A reader can check such a hash with sha256sum. */
#ifndef CCSIM_SYSTEM_SHA256_H
#define CCSIM_SYSTEM_SHA256_H

#include "sim/core/base/text/text.h"

/* Adds the hash of `content` as 64 hexadecimal digits. */
void sha256_add(const struct text *content, struct text *out);

#endif
