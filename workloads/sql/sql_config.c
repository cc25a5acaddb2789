#include "workloads/sql/sql_config.h"

#include <string.h>

#include "sim/core/exec/spec/demand.h"

static const struct option variable_rows[] = {
    {"NAME", OPTION_WORDS, 0, "10", 0, 0, NULL, OPTION_OPTIONAL, "value of the variable: a number or a text"}};
static const struct option weight_rows[] = {
    {"NAME", OPTION_COUNT, 0, "1", 0, 1e9, NULL, OPTION_OPTIONAL, "weight of the transaction type"}};
static const struct option client_rows[] = {{"NAME", OPTION_COUNT, 0, "4", 0, SYSTEM_TERMINALS_MAX, NULL,
                                             OPTION_OPTIONAL, "number of clients that run only this transaction type"}};
static const struct option rate_rows[] = {{"NAME", OPTION_PROFILE, 0, "1000/s", 0, 0, NULL, OPTION_OPTIONAL,
                                           "constant rate at which transactions of this type arrive"}};
static const struct option_table variable_table = OPTION_TABLE(variable_rows, char[OPTION_WORDS_SIZE]),
                                 weight_table = OPTION_TABLE(weight_rows, int64_t),
                                 client_table = OPTION_TABLE(client_rows, int64_t),
                                 rate_table = OPTION_TABLE(rate_rows, struct option_profile);
const struct workload_section sql_config_sections[] = {
    {"variables", false, &variable_table, "variables of the workload sql"},
    {"weights", false, &weight_table, "weights of the types of the workload sql"},
    {"clients", false, &client_table, "own clients of the types of the workload sql"},
    {"rates", false, &rate_table, "own arrival rates of the types of the workload sql"},
    {NULL, false, NULL, NULL}};

const struct option *sql_config_option(const char *section, const char *key) {
    (void)key;
    if (strcmp(section, "weights") == 0) {
        return weight_rows;
    }
    if (strcmp(section, "clients") == 0) {
        return client_rows;
    }
    if (strcmp(section, "rates") == 0) {
        return rate_rows;
    }
    return variable_rows;
}

static struct sql_givens *givens_of(struct sql_load_options *options, const struct option *option) {
    if (option == weight_rows) {
        return &options->weights;
    }
    if (option == client_rows) {
        return &options->clients;
    }
    if (option == rate_rows) {
        return &options->rates;
    }
    return &options->variables;
}

void sql_config_add_variables(const void *values, struct text *out) {
    const struct sql_givens *variables = &((const struct sql_load_options *)values)->variables;
    for (size_t i = 0; i < variables->count; i++) {
        SCOPED_TEXT(setting);
        text_add(&setting, "variables.%s=%s", variables->items[i].name, variables->items[i].value);
        text_add(out, " --set ");
        text_add_shell_word(out, setting.bytes);
    }
}

void sql_config_discard(void *values) {
    struct sql_load_options *options = values;
    sql_givens_free(&options->variables);
    sql_givens_free(&options->weights);
    sql_givens_free(&options->clients);
    sql_givens_free(&options->rates);
    vector_free(&options->types);
}

static bool add_given(struct sql_load_options *options, const struct workload_entry *entry, struct text *error) {
    const struct option *option = sql_config_option(entry->section, entry->key);
    union option_any value;
    if (!option_parse(option, entry->value, &value, error)) {
        return false;
    }
    if (option == rate_rows && value.profile.count > 1) {
        text_add(error, "the rate of a type is constant, such as 1000/s. Only system.arrival_rate can change in a run");
        return false;
    }

    struct sql_givens *givens = givens_of(options, option);
    struct sql_given given = {.name = mem_string(entry->key), .value = option_spelling(option, entry->value)};
    vector_push(givens, given);
    return true;
}

bool sql_config_compile(void *values, const struct workload_entry *entries, size_t count,
                        const struct workload_faults *faults) {
    struct sql_load_options *options = values;
    bool good = true;
    for (size_t i = 0; i < count; i++) {
        if (entries[i].key == NULL) {
            continue; /* the header of a section */
        }

        SCOPED_TEXT(error);
        if (!add_given(options, &entries[i], &error)) {
            faults->add(faults->context, i, WORKLOAD_WHOLE, text_string(&error));
            good = false;
        }
    }

    if (!good) {
        sql_config_discard(options);
    }
    return good;
}

static struct source_type *find_type(const struct source_types *types, const char *name) {
    for (size_t i = 0; i < types->count; i++) {
        if (sql_same_name(types->items[i].name, name)) {
            return &types->items[i];
        }
    }
    return NULL;
}

/* Sets the type's weight, clients or rate. add_given has checked the value. */
static void set_type_load(struct source_type *type, const struct option *option, const char *value) {
    SCOPED_TEXT(unused);
    if (option == weight_rows) {
        option_parse(option, value, &type->weight, &unused);
        return;
    }

    if (option == rate_rows) {
        struct option_profile rate = {0};
        option_parse(option, value, &rate, &unused);
        type->load.per_second = rate.period[0].per_second;
    } else {
        option_parse(option, value, &type->load.clients, &unused);
    }
    type->load.is_own = true;
    type->weight = 0;
}

/* Gives the types the values of [weights], [clients] or [rates]. */
static void apply_section(struct sql_load_options *options, const char *section, const struct sql_givens *givens,
                          struct sql_mistake *mistake) {
    const struct option *option = sql_config_option(section, NULL);
    for (size_t i = 0; i < givens->count && !mistake->found; i++) {
        const struct sql_given *given = &givens->items[i];
        struct source_type *type = find_type(&options->types, given->name);
        if (type == NULL) {
            sql_refuse(mistake, (struct sql_place){0}, "%s.%s: the SQL has no such type", section, given->name);
        } else if (type->rules.is_one_off && strcmp(given->value, "0") == 0) {
            type->rules = (struct type_rules){0};
        } else if (type->rules.is_one_off) {
            sql_refuse(mistake, (struct sql_place){0}, "%s.%s: the type runs only once. The value 0 switches it off",
                       section, given->name);
        } else if (type->load.is_own) {
            sql_refuse(mistake, (struct sql_place){0},
                       "%s.%s: the type has a load already. Give it either clients or a rate", section, given->name);
        } else {
            set_type_load(type, option, given->value);
        }
    }
}

uint64_t sql_config_weight_sum(const struct source_types *types) {
    uint64_t sum = 0;
    for (size_t i = 0; i < types->count; i++) {
        sum += (uint64_t)types->items[i].weight;
    }
    return sum;
}

void sql_config_divide_load(struct sql_load_options *options, struct run_spec *spec, struct sql_mistake *mistake) {
    struct system_settings *system = &spec->system;
    apply_section(options, "weights", &options->weights, mistake);
    apply_section(options, "clients", &options->clients, mistake);
    apply_section(options, "rates", &options->rates, mistake);

    /* Only the types with a weight share the load of [system]. */
    bool is_shared = sql_config_weight_sum(&options->types) > 0;
    if (!is_shared) {
        system->terminals = 0;
        system->arrival_rate.count = 0;
    }

    /* A type's "own" load is what [clients] or [rates] gives it. */
    struct demand demand = demand_of(spec);
    if (!is_shared && demand.clients == 0 && demand.own_per_second == 0) {
        bool lacks_load = demand.has_own || sql_load_has_one_offs(options);
        sql_refuse(mistake, (struct sql_place){0}, lacks_load ? "no type has any load" : "all weights are 0");
    } else if (demand.has_own && system->burst) {
        sql_refuse(mistake, (struct sql_place){0}, "system.burst does not work with [clients] or [rates]");
    } else if (system->burst && sql_load_has_one_offs(options)) {
        sql_refuse(mistake, (struct sql_place){0}, "system.burst does not work with a type that has a start time");
    } else if (demand.clients > SYSTEM_TERMINALS_MAX) {
        sql_refuse(mistake, (struct sql_place){0}, "the types have more than a million clients together");
    }
}
