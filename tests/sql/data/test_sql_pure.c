/* test_sql_pure.c - the list of uncomputed functions agrees with PostgreSQL's catalog (tests/sql/cases/pg_proc.txt). */
#include "sim/sql/data/sql_pure.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/sql/data/sql_evaluate.h"
#include "tests/support/harness.h"

/* Returns what is wrong with the calls that have this number of arguments, or NULL. */
static const char *find_fault(const struct sql_pure *function, const char *name, size_t count) {
    bool is_strict = function->nulls == SQL_STRICT_ONLY || function->nulls == SQL_STRICT_FORMAT ||
                     function->nulls == SQL_STRICT_OR_NULL;
    FILE *catalog = fopen("tests/sql/cases/pg_proc.txt", "r");
    assert_non_null(catalog);

    bool exists = false;
    const char *fault = NULL;
    char known[64], least[8], most[8], volatility, strict, returns_set;
    while (fscanf(catalog, "%63s %7s %7s %c %c %c", known, least, most, &volatility, &strict, &returns_set) == 6) {
        if (strcmp(known, name) != 0 || count < strtoul(least, NULL, 10) || count > strtoul(most, NULL, 10)) {
            continue;
        }
        exists = true;
        if (volatility == 'v' || returns_set == 't') {
            fault = "is volatile, or returns a set";
        } else if (is_strict && strict != 't') {
            fault = "is not strict";
        }
    }
    fclose(catalog);
    return exists ? fault : "does not exist";
}

static size_t count_faults(const struct sql_pure *function, const char *name) {
    constexpr size_t ARGUMENTS_TRIED = 8;
    size_t faults = 0;
    for (size_t count = function->min_args; count <= MIN(function->max_args, ARGUMENTS_TRIED); count++) {
        const char *fault = find_fault(function, name, count);
        if (!sql_pure_has(sql_function_find(name, count))) {
            fault = "is computed too";
        }
        if (fault != NULL) {
            print_error("%s with %zu arguments %s\n", name, count, fault);
            faults++;
        }
    }
    return faults;
}

static void each_function_of_postgres_is_pure_in_its_catalog(void **state) {
    (void)state;
    size_t names = 0, faults = 0;
    for (int number = SQL_PURE_FIRST; sql_pure_at(number) != NULL; number++) {
        const struct sql_pure *function = sql_pure_at(number);
        for (const char *const *name = function->names; *name != NULL && function->product == SQL_POSTGRES; name++) {
            faults += count_faults(function, *name);
            names++;
        }
    }
    assert_int_equal(faults, 0);
    assert_true(names > 100);
}

static void a_product_prefers_its_own_function(void **state) {
    (void)state;
    assert_int_equal(sql_pure_at(sql_pure_find("reverse", 1, SQL_MARIADB))->product, SQL_MYSQL);
    assert_int_equal(sql_pure_at(sql_pure_find("reverse", 1, SQL_POSTGRES))->product, SQL_POSTGRES);
    assert_int_equal(sql_pure_find("reverse", 2, SQL_POSTGRES), -1);
}

TEST_GROUP(sql_pure, cmocka_unit_test(each_function_of_postgres_is_pure_in_its_catalog),
           cmocka_unit_test(a_product_prefers_its_own_function))
