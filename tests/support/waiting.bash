# shellcheck shell=bash
# A test waits for an event, and never for a time, so that a slow machine cannot fail it.

# eventually COMMAND...: repeats the command until it succeeds, for at most a minute.
eventually() {
    local end=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < end)) || { echo "never true: $*" >&2 && return 1; }
        sleep 0.05
    done
}

# interrupt_when CONDITION COMMAND...: presses Ctrl-C once the condition holds, and returns the command's exit code.
# The condition is a function. It gets the command's process group.
interrupt_when() {
    timeout --preserve-status -k 30 120 "${@:2}" 3>&- &
    local group=$!
    eventually "$1" "$group"
    kill -INT "$group"
    wait "$group"
}

# has_computed GROUP: whether one of its processes has used a second of CPU time.
has_computed() { ps -e -o pgid=,times= | awk -v group="$1" '$1 == group && $2 >= 1 { found = 1 } END { exit !found }'; }
