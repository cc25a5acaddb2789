/* sql_md5.c - the function md5() (sql_function.h). */
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"

/* RFC 1321, for one block of 16 words. */
static void add_md5_block(uint32_t *state, const uint32_t *words) {
    static const uint32_t sines[64] = {
        0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
        0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
        0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
        0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
        0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
        0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
        0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
        0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};
    static const uint8_t rotations[4][4] = {{7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};

    uint32_t a = state[0], b = state[1], c = state[2], d = state[3];
    for (unsigned i = 0; i < 64; i++) {
        /* Each of the four rounds has its own function, and its own order of the words. */
        unsigned round = i / 16;
        const uint32_t mixes[] = {(b & c) | (~b & d), (d & b) | (~d & c), b ^ c ^ d, c ^ (b | ~d)};
        const unsigned picks[] = {i, 5 * i + 1, 3 * i + 5, 7 * i};
        uint32_t sum = a + mixes[round] + sines[i] + words[picks[round] % 16];
        unsigned rotation = rotations[round][i % 4];

        a = d;
        d = c;
        c = b;
        b += (sum << rotation) | (sum >> (32 - rotation));
    }

    state[0] += a;
    state[1] += b;
    state[2] += c;
    state[3] += d;
}

int64_t sql_md5(const struct sql_invocation *call) {
    const uint8_t *bytes = sql_object_of(call->values, call->args[0])->bytes;
    size_t size = sql_object_of(call->values, call->args[0])->size;
    uint32_t state[] = {0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476};

    /* An end mark follows the text, and the last block ends with the text's length in bits. Words are little-endian. */
    enum { BLOCK_BYTES = 64, END_MARK = 0x80, LENGTH_BYTES = 8, LENGTH_WORD = 14 };
    size_t total = size + 1 + LENGTH_BYTES;
    for (size_t start = 0; start < total; start += BLOCK_BYTES) {
        uint32_t words[16] = {0};
        for (size_t i = 0; i < BLOCK_BYTES && start + i <= size; i++) {
            uint32_t byte = start + i < size ? bytes[start + i] : END_MARK;
            words[i / 4] |= byte << (i % 4 * 8);
        }
        bool is_last = start + BLOCK_BYTES >= total;
        if (is_last) {
            words[LENGTH_WORD] = (uint32_t)size * 8;
        }
        add_md5_block(state, words);
    }

    static const char hex[] = "0123456789abcdef";
    char digits[32];
    for (size_t i = 0; i < sizeof state; i++) {
        uint8_t byte = (uint8_t)(state[i / 4] >> (i % 4 * 8));
        digits[2 * i] = hex[byte / 16];
        digits[2 * i + 1] = hex[byte % 16];
    }
    return sql_text(call->values, digits, sizeof digits);
}
