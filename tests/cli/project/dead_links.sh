#!/bin/bash
# dead_links.sh FOLDER: prints each relative link of the folder's Markdown files whose file or heading is missing.
# shellcheck disable=SC2016 # the fields belong to awk, and the backticks to Markdown
set -euo pipefail
export LC_ALL=C
cd "$1"

outside_code_blocks='FNR == 1 { fenced = 0 } /^ *```/ { fenced = !fenced } fenced { next } '

# Prints the page, the line and the target of each link and picture.
links() {
    find . \( -name node_modules -o -name .git -o -path './build*' \) -prune -o -name '*.md' -print0 | sort -z |
        xargs -0r awk -v OFS='\t' "$outside_code_blocks"'{
            gsub(/`[^`]*`/, "")
            while (match($0, /\]\([^) ]+|^\[[^]]+\]: +[^ ]+|(src|href)="[^"]+/)) {
                link = substr($0, RSTART, RLENGTH)
                $0 = " " substr($0, RSTART + RLENGTH)
                sub(/^(\]\(|\[[^]]+\]: +|(src|href)=")/, "", link)
                print FILENAME, FNR, link
            } }'
}

# has_heading PAGE ANCHOR: forms the anchors as GitHub does.
has_heading() {
    awk -v wanted="$2" "$outside_code_blocks"'sub(/^#+ +/, "") {
        gsub(/\]\([^)]*\)/, ""); $0 = tolower($0); gsub(/[^a-z0-9_ -]/, ""); gsub(/ /, "-")
        repeats = seen[$0]++
        found += $0 (repeats ? "-" repeats : "") == wanted }
        END { exit !found }' "$1"
}

links | while IFS=$'\t' read -r page line link; do
    [[ ! "$link" =~ ^[a-z]+: ]] || continue
    target=${page%/*}/${link%%#*}
    [[ "$link" != '#'* ]] || target=$page
    if [ ! -e "$target" ]; then
        echo "${page#./}:$line: $link: no such file"
    elif [[ "$link" == *'#'* && "$target" == *.md ]] && ! has_heading "$target" "${link#*#}"; then
        echo "${page#./}:$line: $link: no such heading"
    fi
done
