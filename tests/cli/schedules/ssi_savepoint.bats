#!/usr/bin/env bats
# A read that an increment makes keeps its mark under ssi, also after a rollback to a savepoint.

load ../common

@test "ssi protects the read of an increment that is rolled back" {
    cat >skew.ini <<'INI'
[experiment]
algorithm    = ssi
replications = 1
warmup       = 0
duration     = 20s
certify      = yes

[system]
terminals = 3

[workload]
name = mix

[table t]
rows = 8

[transaction skew]
let a = uniform(t)
let b = uniform(t)
steps = p(s) w(t a, +=1) f(s) w(t b, +=1)
INI
    # Without the mark, the certifier finds a write skew, and the run fails.
    "$ccsim" run skew.ini -o out --no-plot
}
