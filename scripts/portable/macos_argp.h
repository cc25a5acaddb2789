/* macos_argp.h - glibc's argp.h stands in for that of Homebrew's argp-standalone. These are the names that it expects. */
#include <sys/cdefs.h>

#define __THROW
#define __NTH(function) function
#define __attribute_maybe_unused__
typedef int error_t;

#include <glibc_argp.h>
