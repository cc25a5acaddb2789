#!/usr/bin/env bats
# A user without root rights clones a git URL and installs into ~/.local. This build reuses no object of the checkout.

load installation

setup_file() {
    user_home=$(mktemp -d) # other users cannot enter the folders of bats
    export user_home prefix=$user_home/.local folder=$user_home/empty
    mkdir "$folder"
    # The repository holds the present files of the checkout, so uncommitted changes are tested too.
    local git=(git -C "$checkout" --git-dir="$user_home/origin.git" --work-tree=.)
    git init --quiet --bare "$user_home/origin.git"
    "${git[@]}" add --all
    "${git[@]}" -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign --message 'Add ccsim'
    [ "$(id -u)" -ne 0 ] || chown -R $nobody:$nobody "$user_home"

    # Optimising would take longer than all the tests.
    installed sh -c 'cd && git clone "file://$HOME/origin.git" ccsim && make -C ccsim install OPT=-O0 PREFIX="$HOME/.local"'
    rm -rf "$user_home/ccsim" # the installation must not need the clone
}

teardown_file() { rm -rf "$user_home"; }

installed() {
    local as_user=()
    [ "$(id -u)" -ne 0 ] || as_user=(setpriv --reuid=$nobody --regid=$nobody --clear-groups)
    "${as_user[@]}" env -i -C "$folder" HOME="$user_home" PATH="$prefix/bin:/usr/local/bin:/usr/bin:/bin" "$@"
}

@test "hot_row gives the table, CSV files and figures of the checkout" { hot_row_equals_checkout; }
@test "schedules and experiments are found by name" { finds_schedules_and_experiments; }
@test "SQL examples are played and explored" { plays_and_explores_sql_examples; }
@test "run, play and explore work with --on postgres" { uses_a_temporary_postgres; }
@test "man pages and completion are installed" { has_man_pages_and_completion; }

@test "no installed file belongs to root" {
    run -0 find "$prefix" -user 0
    [ -z "$output" ]
}
