#!/usr/bin/env bats
# No Markdown file has a dead link, in the source folder or in the installed manual.

load ../common

has_no_dead_link() {
    "$BATS_TEST_DIRNAME/dead_links.sh" "$1" >dead
    diff /dev/null dead
}

@test "every link in the source folder leads to a file and a heading" {
    has_no_dead_link "$root"
}

@test "the installed manual has every page, and links only to installed files" {
    (cd "$root" && scripts/install.sh add "$BATS_TEST_TMPDIR/prefix" "$ccsim")
    diff -r -x '.*' -x '*~' "$root/docs" prefix/share/doc/ccsim/docs
    cmp "$root/README.md" prefix/share/doc/ccsim/README.md
    has_no_dead_link prefix/share/doc/ccsim
}

@test "the README links to each chapter, the reference to each other page, and their names are in lower case" {
    cd "$root"
    for page in docs/guide/*.md docs/reference/README.md; do
        grep -qF "]($page)" README.md || { echo "no link to $page" && false; }
    done
    cd docs/reference
    for page in *.md */*.md ../lookup/*.md ../contributing/*.md; do
        [ "$page" = README.md ] || grep -qF "]($page)" README.md || { echo "no link to $page" && false; }
    done
    diff /dev/null <(LC_ALL=C find .. -name '*[A-Z]*' ! -name README.md)
}

@test "the reference has at most 50,000 words" {
    [ "$(find "$root/docs/reference" -name '*.md' -exec cat {} + | wc -w)" -le 50000 ]
}

@test "each page that a message, a comment or a script names exists" {
    cd "$root"
    pages=$(grep -rIohE --exclude-dir=node_modules --exclude=ccsim.html '\bdocs/[A-Za-z0-9_/.-]+\.(md|png|svg)' \
        Makefile sim workloads configs scripts page | sort -u)
    [ "$(wc -l <<<"$pages")" -ge 20 ]
    for page in $pages; do
        [ -e "$page" ] || { echo "no page $page" && false; }
    done
}

@test "missing files, pictures and headings are found, and code is no link" {
    mkdir -p tree/sub
    printf '# The `plan` command: why?\n## Twice\n## Twice\n```\n# Comment\n```\n' >tree/sub/b.md
    cat >tree/a.md <<'PAGE'
# Top
[good](sub/b.md#the-plan-command-why), [good](sub/b.md#twice-1), [`good`](#top), [good](sub), [good](https://example.org/x)
`code[i](x)` [bad](b.md) ![bad](a.svg)
[bad](sub/b.md#comment) [bad](#twice)
```
code[i](x)
```
[bad]: gone.md
PAGE
    "$BATS_TEST_DIRNAME/dead_links.sh" tree >found
    diff - found <<'FOUND'
a.md:3: b.md: no such file
a.md:3: a.svg: no such file
a.md:4: sub/b.md#comment: no such heading
a.md:4: #twice: no such heading
a.md:8: gone.md: no such file
FOUND
}
