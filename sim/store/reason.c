#include "sim/store/reason.h"

#define TEXT(constant, name, sentence) {name, sentence},
const struct reason_text reason_texts[REASON_COUNT] = {{"none", "was not aborted"}, REASONS(TEXT)};
