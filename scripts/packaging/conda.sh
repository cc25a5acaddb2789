#!/bin/bash
# Builds and tests the package of conda/recipe.yaml. `make conda` runs it in the top folder.
#   conda.sh BUILD CHANNEL_FOLDER
set -euo pipefail
build=$(realpath "$1") channel=$2
PATH=$PATH:$build/conda-tools/bin

if ! command -v rattler-build >/dev/null; then
    if ! command -v micromamba >/dev/null; then
        echo "rattler-build is missing. Install it with: conda install -c conda-forge rattler-build" >&2
        exit 1
    fi
    micromamba create --quiet --yes --prefix "$build/conda-tools" --override-channels -c conda-forge rattler-build
fi

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/extras"
cp /usr/include/{ini,uthash}.h "$(gcc -print-file-name=libinih.a)" "$scratch/extras"
cp /usr/share/doc/libinih-dev/copyright "$scratch/extras/LICENSE.inih"
export CCSIM_HAS_PAGE=no
if [ -e page/ccsim.html ]; then
    cp page/ccsim.html "$scratch/extras"
    CCSIM_HAS_PAGE=yes
fi

# The variables of the calling make must not reach the recipe's make.
unset MAKEFLAGS MFLAGS MAKELEVEL
CCSIM_VERSION=$("$build/ccsim" --version | cut -d' ' -f2) CCSIM_EXTRAS=$scratch/extras \
    rattler-build build --recipe scripts/packaging/conda/recipe.yaml -c conda-forge --output-dir "$scratch/output"

rm -rf "$channel"
mkdir -p "$channel"
cp -r "$scratch"/output/{linux-*,noarch} "$channel"
ls "$channel"/*/*.conda
