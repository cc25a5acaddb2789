#!/usr/bin/env bats
# The archive with the static program, unpacked into a folder with a space in its name.

load installation

setup_file() {
    local name=ccsim-$version-linux-$(uname -m) programs="$BATS_FILE_TMPDIR/my programs"
    export prefix=$programs/$name folder=$BATS_FILE_TMPDIR/empty
    mkdir "$programs" "$folder"
    tar -C "$programs" -xf "$build/packages/$name.tar.gz"
}

installed() { env -i -C "$folder" PATH="$prefix/bin:$PATH" "$@"; }

@test "hot_row gives the table, CSV files and figures of the checkout" { hot_row_equals_checkout; }
@test "schedules and experiments are found by name" { finds_schedules_and_experiments; }
@test "SQL examples are played and explored" { plays_and_explores_sql_examples; }
@test "the web page is installed, and --html finds it" { has_web_page; }
@test "man pages and completion are installed" { has_man_pages_and_completion; }

@test "the program loads no library" {
    run -0 readelf --program-headers --dynamic "$prefix/bin/ccsim"
    [[ $output == *LOAD* && $output != *INTERP* && $output != *NEEDED* ]]
}

@test "--on says that the program has no drivers" {
    run -3 installed ccsim play doctors.sql --on sqlite
    [[ $output == *"this static ccsim has no drivers"* ]]
}

@test "the program works in a root that contains only the archive" {
    can_change_root || skip "changing the root needs root rights and namespaces"
    cd "$BATS_TEST_TMPDIR"
    cp -a "$prefix" root
    mkdir -m 777 root/{proc,empty}
    in_root root /empty ccsim run hot_row_minimal --no-plot >table
    "$build/ccsim" run "$checkout/configs/hot_row_minimal.ini" --no-plot
    grep '^occ ' table
    cmp {.,root/empty}/results/hot_row_minimal/runs.csv
}
