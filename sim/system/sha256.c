#include "sim/system/sha256.h"

#include <inttypes.h>
#include <string.h>

enum { BLOCK_BYTES = 64, LENGTH_BYTES = 8, ROUNDS = 64, STATE_WORDS = 8 };

/* The first 32 bits of the fractions of the cube roots of the first primes. */
static const uint32_t round_constants[ROUNDS] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

static uint32_t rotate(uint32_t word, int bits) { return word >> bits | word << (32 - bits); }

static void take_block(uint32_t state[STATE_WORDS], const unsigned char *block) {
    uint32_t words[ROUNDS] = {0};
    for (int i = 0; i < BLOCK_BYTES; i++) {
        words[i / 4] = words[i / 4] << 8 | block[i];
    }
    for (int i = BLOCK_BYTES / 4; i < ROUNDS; i++) {
        uint32_t early = words[i - 15], late = words[i - 2];
        words[i] = words[i - 16] + (rotate(early, 7) ^ rotate(early, 18) ^ early >> 3) + words[i - 7] +
                   (rotate(late, 17) ^ rotate(late, 19) ^ late >> 10);
    }

    /* The standard calls these eight words a to h. */
    uint32_t work[STATE_WORDS];
    memcpy(work, state, sizeof work);
    for (int i = 0; i < ROUNDS; i++) {
        uint32_t a = work[0], e = work[4];
        uint32_t choice = (e & work[5]) ^ (~e & work[6]);
        uint32_t majority = (a & work[1]) ^ (a & work[2]) ^ (work[1] & work[2]);
        uint32_t sum =
            work[7] + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + choice + round_constants[i] + words[i];
        memmove(&work[1], &work[0], sizeof work - sizeof work[0]);
        work[4] += sum;
        work[0] = sum + (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + majority;
    }

    for (int i = 0; i < STATE_WORDS; i++) {
        state[i] += work[i];
    }
}

void sha256_add(const struct text *content, struct text *out) {
    uint32_t state[STATE_WORDS] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                   0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
    size_t whole_length = content->length - content->length % BLOCK_BYTES;
    for (size_t at = 0; at < whole_length; at += BLOCK_BYTES) {
        take_block(state, (const unsigned char *)content->bytes + at);
    }

    SCOPED_TEXT(padded);
    text_add_bytes(&padded, text_string(content) + whole_length, content->length - whole_length);
    text_add_bytes(&padded, "\x80", 1);
    while (padded.length % BLOCK_BYTES != BLOCK_BYTES - LENGTH_BYTES) {
        text_add_bytes(&padded, "", 1);
    }
    uint64_t bits = (uint64_t)content->length * 8;
    for (int i = LENGTH_BYTES - 1; i >= 0; i--) {
        char byte = (char)(bits >> (8 * i));
        text_add_bytes(&padded, &byte, 1);
    }

    for (size_t at = 0; at < padded.length; at += BLOCK_BYTES) {
        take_block(state, (const unsigned char *)padded.bytes + at);
    }
    for (int i = 0; i < STATE_WORDS; i++) {
        text_add(out, "%08" PRIx32, state[i]);
    }
}
