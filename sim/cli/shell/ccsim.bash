# shellcheck shell=bash
# Completion of ccsim for bash. The program supplies the candidates (sim/cli/README.md).

_ccsim() {
    local line=${COMP_LINE:0:COMP_POINT} tail=${2//\\/} program=${1/#\~/$HOME} kind typed word
    COMPREPLY=()
    {
        IFS=$'\t' read -r kind typed
        while IFS=$'\t' read -r word _; do
            [[ $word != *[=.\(] ]] || compopt -o nospace
            # Bash replaces only $2, the part of the word after a = or an opening quote.
            word=${word:${#typed}-${#tail}}
            [[ $kind == files || ${line%"$2"} == *[\'\"] ]] || printf -v word %q "$word"
            COMPREPLY+=("${word//\\,/,}")
        done
    } < <("$program" help --complete "$line" 2>/dev/null)
    if [[ $kind == files ]]; then
        compopt -o filenames -o default
        ((${#COMPREPLY[@]} == 0)) || mapfile -t -O ${#COMPREPLY[@]} COMPREPLY < <(compgen -f -- "$tail")
    fi
}

complete -F _ccsim ccsim
