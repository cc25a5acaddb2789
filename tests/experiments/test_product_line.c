/* test_product_line.c - the line that says which database each algorithm stands for. */
#include "sim/experiments/table/products.h"
#include "tests/support/harness.h"

static void each_product_is_described_once(void **state) {
    (void)state;
    struct products products = {0};
    SCOPED_TEXT(line);
    products_add_line(&products, &line);
    assert_string_equal(text_string(&line), "");

    products_put(&products, "shop2", "PostgreSQL");
    products_put(&products, "mysql", "MySQL");
    products_put(&products, "shop", "PostgreSQL");
    products_put(&products, "shop2", "PostgreSQL");
    products_add_line(&products, &line);
    assert_string_equal(text_string(&line), "shop2, shop: PostgreSQL; mysql: MySQL\n");
    products_free(&products);
}

TEST_GROUP(product_line, cmocka_unit_test(each_product_is_described_once))
