#include "tests/support/shop_load.h"

#include "tests/support/harness.h"

static size_t count_types(const void *report) {
    (void)report;
    return 2;
}

static const char *name_of(const void *report, size_t type) {
    (void)report;
    return type == 0 ? "page" : "report";
}

static struct type_load load_of(const void *report, size_t type) {
    if (type == 0) {
        return (struct type_load){.weight = 90};
    }
    return *(const struct type_load *)report;
}

static bool is_off(const void *report, size_t type) {
    struct type_load load = load_of(report, type);
    return !load.is_own && load.weight == 0;
}

void shop_load_open(struct spec *spec, const char *settings, const struct type_load *report) {
    assert_true(spec_open(spec, "2pl", "hot_row"));
    SCOPED_TEXT(error);
    if (!spec_set(spec, settings != NULL ? settings : SHOP_OPEN, &error)) {
        fail_msg("%s", error.bytes);
    }

    static struct workload_ops shop;
    shop = *spec->run.workload;
    shop.types = (struct workload_types){.count = count_types, .name = name_of, .load = load_of, .is_off = is_off};
    spec->run.workload = &shop;
    spec->run.workload_options = report;
}
