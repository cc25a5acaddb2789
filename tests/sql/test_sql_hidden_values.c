/* test_sql_hidden_values.c - an uncomputed value never gives a wrong answer.
 *
 * It takes the cases that were measured on servers, and replaces one literal by an equal expression that ccsim does not
 * compute. ccsim must then refuse the file, or give the server's waits, errors, counts and computed values. */
#include <ctype.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/cc/cc.h"
#include "sim/sql/play/sql_play.h"
#include "sim/sql/show/sql_show.h"
#include "tests/support/harness.h"
#include "tests/support/measured.h"

struct hiding_tally {
    struct stream stream;
    size_t right, refused, wrong;
};

/* ---- Comparing ---- */

static bool cell_fits(const json_t *got, const json_t *wanted) {
    if (json_is_object(got)) { /* it is uncomputed */
        return true;
    }
    if (json_is_boolean(got) && json_is_integer(wanted)) {
        return json_integer_value(wanted) == json_is_true(got);
    }
    if (json_is_integer(got) && json_is_boolean(wanted)) {
        return json_integer_value(got) == json_is_true(wanted);
    }
    return json_equal(got, wanted);
}

static bool row_fits(const json_t *got, const json_t *wanted) {
    bool fits = json_array_size(got) == json_array_size(wanted);
    for (size_t i = 0; fits && i < json_array_size(got); i++) {
        fits = cell_fits(json_array_get(got, i), json_array_get(wanted, i));
    }
    return fits;
}

/* Whether each row of `got` from `first` on has its own partner in `wanted`. */
static bool can_pair(const json_t *got, json_t *wanted, size_t first, bool is_ordered) {
    size_t count = json_array_size(got);
    if (first == count) {
        return true;
    }

    for (size_t i = first; i < (is_ordered ? first + 1 : count); i++) {
        json_t *partner = json_array_get(wanted, i);
        if (!row_fits(json_array_get(got, first), partner)) {
            continue;
        }

        json_t *rest = json_copy(wanted);
        json_array_set(rest, i, json_array_get(wanted, first));
        bool has_partners = can_pair(got, rest, first + 1, is_ordered);
        json_decref(rest);
        if (has_partners) {
            return true;
        }
    }
    return false;
}

static bool rows_fit(const json_t *got, json_t *wanted, bool is_ordered) {
    return json_is_array(got) == json_is_array(wanted) && json_array_size(got) == json_array_size(wanted) &&
           can_pair(got, wanted, 0, is_ordered);
}

static const json_t *field_of(const json_t *object, const char *name) {
    const json_t *field = json_object_get(object, name);
    return field != NULL ? field : json_null();
}

static bool has_same(const json_t *got, const json_t *wanted, const char *name) {
    return json_equal(field_of(got, name), field_of(wanted, name));
}

static bool answer_fits(const json_t *answer, const json_t *measured) {
    size_t i;
    json_t *wanted;
    json_array_foreach(json_object_get(measured, "steps"), i, wanted) {
        const json_t *got = json_array_get(json_object_get(answer, "steps"), i);
        bool has_count = json_is_null(field_of(wanted, "count")) || has_same(got, wanted, "count");
        bool is_ordered = json_is_true(field_of(wanted, "ordered"));
        if (!has_count || !has_same(got, wanted, "code") || !has_same(got, wanted, "resumed_after") ||
            !rows_fit(json_object_get(got, "rows"), json_object_get(wanted, "rows"), is_ordered)) {
            return false;
        }
    }

    const char *table;
    json_object_foreach(json_object_get(measured, "final"), table, wanted) {
        if (!rows_fit(json_object_get(json_object_get(answer, "final"), table), wanted, /*is_ordered=*/false)) {
            return false;
        }
    }
    return true;
}

/* Returns whether ccsim gives the server's answer. Otherwise `refusal` may get a message. */
static bool plays_right(const json_t *measured, struct text *refusal) {
    SCOPED_TEXT(file);
    measured_add_file(measured, &file);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = measured_algorithm(measured)};

    bool is_right = false;
    if (sql_script_read(&script, file.bytes, file.length, product_dialect(request.algorithm, NULL), &mistake)) {
        struct sql_play play;
        if (sql_play_run(&play, &request, &mistake)) {
            json_t *answer = sql_show_json(&play);
            is_right = answer_fits(answer, measured);
            json_decref(answer);
        }
        sql_play_free(&play);
    }

    text_add(refusal, "%s", text_string(&mistake.message));
    text_free(&mistake.message);
    sql_script_free(&script);
    return is_right;
}

/* ---- Hiding ---- */

struct literal_place {
    json_t *step;
    size_t start, length;
    bool is_written; /* it stands in an INSERT or an UPDATE, before any WHERE */
};
struct literal_places {
    struct literal_place *items;
    size_t count, capacity;
};

static bool begins_with(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static bool follows(const char *sql, const char *at, const char *words) {
    return (size_t)(at - sql) >= strlen(words) && begins_with(at - strlen(words), words);
}

/* The length of the quoted text, the word or the number at `at`, or else 1. */
static size_t token_length(const char *at) {
    size_t length = 1;
    if (*at == '\'') {
        length += strcspn(at + 1, "'");
        return at[length] == '\'' ? length + 1 : length;
    }
    while (isalnum((unsigned char)*at) && (isalnum((unsigned char)at[length]) || at[length] == '_')) {
        length++;
    }
    return length;
}

/* Whether the token is a plain text, a whole number or NULL, and an expression may stand in its place. */
static bool can_hide(const char *sql, const char *at, size_t length) {
    bool follows_sign = follows(sql, at, "= ") || follows(sql, at, ", ") || follows(sql, at, "(");
    if (*at == '\'') {
        bool is_word = strspn(at + 1, "abcdefghijklmnopqrstuvwxyz") == length - 2;
        return is_word && follows_sign && at[length] != '\'';
    }
    if (isdigit((unsigned char)*at)) {
        bool is_whole = strspn(at, "0123456789") == length && at[length] != '.' && strchr(".-", at[-1]) == NULL;
        return is_whole && !follows(sql, at, "LIMIT ") && !follows(sql, at, "OFFSET ") && !follows(sql, at, "BY ");
    }
    return length == strlen("NULL") && begins_with(at, "NULL") && follows_sign;
}

/* ccsim assumes that an uncomputed value fits its column, so it cannot give this error. */
static bool has_too_long_value(const json_t *step) {
    const char *code = json_string_value(json_object_get(step, "code"));
    return code != NULL && (strcmp(code, "1406") == 0 || strcmp(code, "22001") == 0);
}

static void find_literals(json_t *step, struct literal_places *places) {
    if (has_too_long_value(step)) {
        return;
    }

    const char *sql = json_string_value(json_object_get(step, "sql"));
    bool writes = begins_with(sql, "INSERT") || begins_with(sql, "UPDATE");
    if (!writes && !begins_with(sql, "SELECT") && !begins_with(sql, "DELETE") && !begins_with(sql, "WITH")) {
        return;
    }

    for (const char *at = sql; *at != '\0'; at += token_length(at)) {
        writes &= !begins_with(at, "WHERE");
        if (can_hide(sql, at, token_length(at))) {
            vector_push(places, ((struct literal_place){step, (size_t)(at - sql), token_length(at), writes}));
        }
    }
}

static void hide(struct literal_place place) {
    const char *sql = json_string_value(json_object_get(place.step, "sql"));
    const char *literal = sql + place.start;
    SCOPED_TEXT(changed);
    text_add_bytes(&changed, sql, place.start);
    if (*literal == 'N') {
        text_add(&changed, "nullif(ascii('a'), 97)");
    } else {
        text_add(&changed, *literal == '\'' ? "reverse(reverse(%.*s))" : "(ascii('a') - 97 + %.*s)", (int)place.length,
                 literal);
    }
    text_add(&changed, "%s", literal + place.length);
    json_object_set_new(place.step, "sql", json_string(changed.bytes));
}

/* Most literals of conditions are needed at once, so the draw prefers a value that is written. */
static bool hide_one(json_t *measured, struct stream *stream) {
    struct literal_places places = {0};
    size_t i;
    json_t *step;
    json_array_foreach(json_object_get(measured, "steps"), i, step) { find_literals(step, &places); }

    bool has_literal = places.count > 0;
    if (has_literal) {
        struct literal_place place = places.items[stream_below(stream, places.count)];
        for (int draws = 1; draws < 3 && !place.is_written; draws++) {
            place = places.items[stream_below(stream, places.count)];
        }
        hide(place);
    }
    vector_free(&places);
    return has_literal;
}

static void check_case(json_t *measured, void *context) {
    struct hiding_tally *tally = context;
    SCOPED_TEXT(refusal);
    if (!plays_right(measured, &refusal) || !hide_one(measured, &tally->stream)) {
        return;
    }

    if (plays_right(measured, &refusal)) {
        tally->right++;
    } else if (refusal.length > 0) {
        tally->refused++;
    } else {
        SCOPED_TEXT(file);
        measured_add_file(measured, &file);
        print_error("%s:\n%s\n", json_string_value(json_object_get(measured, "name")), file.bytes);
        tally->wrong++;
    }
}

static void a_case_with_a_hidden_literal_is_refused_or_right(void **state) {
    (void)state;
    struct hiding_tally tally = {0};
    stream_open(&tally.stream, &(struct stream_key){.seed = 1});
    measured_visit(/*stride=*/3, check_case, &tally);

    print_message("%zu right, %zu refused, %zu wrong\n", tally.right, tally.refused, tally.wrong);
    assert_int_equal(tally.wrong, 0);
    assert_true(tally.right > 200 && tally.refused > 200);
}

TEST_GROUP(sql_hidden_values, cmocka_unit_test(a_case_with_a_hidden_literal_is_refused_or_right))
