# The recipe for rattler-build. `make conda` sets the variables and builds it.
package:
  name: ccsim
  version: ${{ env.get("CCSIM_VERSION") }}

source:
  - path: ../../..
  # uthash, the static inih library and the built web page come from the build machine.
  - path: ${{ env.get("CCSIM_EXTRAS") }}
    target_directory: extras

build:
  number: 0
  dynamic_linking:
    rpaths: [lib, lib/mariadb]
  script:
    - if [ -e extras/ccsim.html ]; then cp extras/ccsim.html page; fi
    - export CPPFLAGS="$CPPFLAGS -isystem extras" LDFLAGS="$LDFLAGS -Lextras -s"
    # conda sets BUILD to the name of the platform.
    - make install BUILD=build OPT=-O2 PREFIX="$PREFIX"
    - rm "$PREFIX/share/ccsim/installed-files"

requirements:
  build:
    - gcc_${{ target_platform }} 16.*
    - sysroot_${{ target_platform }} 2.28.*
    - make
  host:
    - gsl
    - jansson
    - libpq
    - libsqlite
    - mariadb-connector-c

tests:
  - package_contents:
      files:
        - share/man/man1/ccsim-run.1
        - share/bash-completion/completions/ccsim
        - if: env.get("CCSIM_HAS_PAGE") == "yes"
          then: share/ccsim/ccsim.html
  - files:
      source:
        - tests/golden/hot_row.*
    script:
      - ccsim run hot_row_minimal --no-plot
      - ccsim play last_seat
      - ccsim play doctors.sql --on sqlite
      # The exit code is 1 if an algorithm breaks its promise. Only the bytes matter here.
      - ccsim run tests/golden/hot_row.ini -o golden --no-plot --quiet || test $? = 1
      - cmp golden/runs.csv tests/golden/hot_row.csv

about:
  summary: Simulator for the concurrency control of databases
  license: GPL-3.0-or-later
  license_file:
    - LICENSE
    - extras/LICENSE.inih
