/* play.h - forwards to sim/lab/play.h. */
#include "sim/lab/play.h"
