/* fuzz_sql.c - libFuzzer feeds texts to the reader of SQL files, and their queries to the compiler. Each stage
 * succeeds, or refuses with a message. */
#include <stddef.h>
#include <stdint.h>

#include "sim/base/assertion.h"
#include "sim/sql/clustered/sql_clustered.h"
#include "sim/sql/compile/sql_compile.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/heap/sql_heap.h"
#include "sim/store/level.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool answers_none(struct sql_expr *call) {
    (void)call;
    return false;
}

static void compile_all(struct sql_schema *schema, const struct sql_statements *statements) {
    bool is_innodb = sql_is_innodb(schema->values->dialect);
    struct sql_context context = {.schema = schema,
                                  .executor = is_innodb ? &sql_clustered_executor : &sql_heap_executor,
                                  .level = LEVEL_RR,
                                  .in_transaction = true,
                                  .checks_references = true,
                                  .answers = answers_none};
    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_statement *statement = statements->items[i];
        if (statement->command == SQL_DEFINE) {
            sql_define_reveal(schema, statement, 0);
        } else if (statement->query != NULL) {
            struct sql_arena arena = {0};
            struct sql_mistake mistake = {0};
            bool is_compiled = sql_compile(&arena, &context, statement->query, &mistake) != NULL;
            CHECK(is_compiled != mistake.found);
            text_free(&mistake.message);
            sql_arena_free(&arena);
        }
    }
}

static void read_under(const char *bytes, size_t size, enum sql_dialect dialect) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    bool is_read = sql_script_read(&script, bytes, size, dialect, &mistake);
    CHECK(is_read != mistake.found);
    CHECK(is_read || (mistake.message.length > 0 && mistake.place.line <= size + 1));
    if (is_read) {
        struct sql_schema schema;
        if (sql_define(&schema, &script, &mistake)) {
            compile_all(&schema, &script.setup);
            compile_all(&schema, &script.steps);
        }
        sql_define_free(&schema);
    }
    sql_script_free(&script);
    text_free(&mistake.message);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    const char *bytes = (const char *)data;
    sql_script_is_sql("fuzz", bytes, size);
    read_under(bytes, size, sql_script_dialect(bytes, size));
    read_under(bytes, size, (enum sql_dialect)(size % (SQL_ORACLE + 1)));
    return 0;
}
