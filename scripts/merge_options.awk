# Turns the output of `ccsim help --options-markdown` into docs/lookup/options.md.
# An option that an earlier section has described loses its row. A sentence below the table names that section and the default.
BEGIN { FS = " [|] " }

function end_table(    i) {
    for (i = 1; i <= sources; i++) {
        printf "%sThis section takes the following keys, which `%s` explains: %s.\n", (rows > 0 || i > 1) ? "\n" : "", source[i], shared[source[i]]
    }
    split("", shared)
    sources = rows = 0
}

/^#/ { section = $0; sub(/^#+ /, "", section) }
/^\| key \|/ { head = $0; getline; head = head "\n" $0; next }
/^\| `/ {
    option = $1 FS $2 FS $4
    if (!(option in first)) {
        first[option] = section
        print (rows++ ? "" : head "\n") $0
    } else {
        from = first[option]
        entry = substr($1, 3) " (default " $3 ")"
        if (from in shared) {
            shared[from] = shared[from] ", " entry
        } else {
            source[++sources] = from
            shared[from] = entry
        }
    }
    next
}
{ end_table(); print }
END { end_table() }
