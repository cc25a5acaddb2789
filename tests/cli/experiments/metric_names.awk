# Prints each string in the sources that should name a metric or a column, but does not.
#   awk -f metric_names.awk NAMES SOURCE...
# NAMES has lines of the forms `metric NAME`, `column NAME` and `word NAME`. A word only resembles a metric.
#
# 1. A string in a call of a function that looks up a metric must be a metric.
# 2. A string in a call of a function that looks up a column must be a metric or a column.
# 3. No other string may be nearly a metric. This covers tables, comparisons and functions that are not listed here.
BEGIN {
    metric_functions = "metric_number|metric_find|answer_metric|limit_metric"
    column_functions = "read|value_of|amount_of|plan_read_metric|cells_read_value|cells_named|cells_column|cells_are_empty|" \
        "cell_named|count_of|estimate_of|value_at|value_named|number_at|has_column|line_find|append_metric|" \
        "report_folder_choose|cpu_ms|valueOf"
}

function without_letter(name, position) { return substr(name, 1, position - 1) substr(name, position + 1) }

# Two names are near if they are equal after each has lost at most one letter. A short name is near too many words.
function add_near_names(metric,    i) {
    if (length(metric) < 6) return
    for (i = 1; i <= length(metric) + 1; i++) near[without_letter(metric, i)] = metric
}

function is_nearly_metric(name,    i) {
    for (i = 1; i <= length(name) + 1; i++) {
        if (without_letter(name, i) in near) return 1
    }
    return 0
}

# Whether the code ends inside the arguments of one of the functions.
function is_in_call(code, functions) {
    while (gsub(/\([^()]*\)/, "", code) > 0) continue
    return code ~ "[^a-zA-Z_](" functions ")\\([^()]*$"
}

function is_wrong(name, code) {
    if (("metric", name) in known) return 0
    if (is_in_call(code, metric_functions)) return 1
    if (("column", name) in known) return 0
    if (is_in_call(code, column_functions)) return 1
    return !(("word", name) in known) && is_nearly_metric(name)
}

FNR == NR {
    known[$1, $2] = 1
    if ($1 == "metric") add_near_names($2)
    next
}

{
    code = previous_line " " # a call may begin there
    rest = previous_line = $0
    while (match(rest, /"[a-z][a-z0-9_]*"/)) {
        code = code substr(rest, 1, RSTART - 1)
        name = substr(rest, RSTART + 1, RLENGTH - 2)
        rest = substr(rest, RSTART + RLENGTH)
        if (is_wrong(name, code)) print FILENAME ":" FNR ": " name
    }
}
