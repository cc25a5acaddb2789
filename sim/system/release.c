#include "sim/system/release.h"

const char release_version[] = "0.8.0";
