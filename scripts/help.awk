# Prints the targets of `make help` in groups. A target's text follows its "## " in a makefile.

function show(name) {
    if (name in text) printf "  %-16s %s\n", name, text[name]
    delete text[name]
}

function group(title, list,    names, count, i) {
    print title
    count = split(list, names)
    for (i = 1; i <= count; i++) show(names[i])
}

/^[a-z][a-z -]*:[^#]*## / {
    name = substr($0, 1, index($0, ":") - 1)
    text[name] = substr($0, index($0, "## ") + 3)
    all = all " " name
}

END {
    group("Every day:", "demo test install page lint format")
    group("\nBuilds and packages:", "all dev example libraries deb archive conda release uninstall clean help")
    group("\nThe other checks of .ci/run:",
          "check-slow check-live check-driver check-posix check-promises check-page check-packages lint-page")
    group("\nGenerated files:", "docs golden reference gallery screenshots figures")
    group("\nFurther checks and benchmarks:", all)
}
