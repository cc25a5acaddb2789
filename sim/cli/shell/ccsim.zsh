#compdef ccsim
# Completion of ccsim for zsh. The program supplies the candidates (sim/cli/README.md).

local program=${(Q)words[1]/#\~/$HOME} line word entry result=1
local -a lines whole partial
lines=("${(@f)$($program help --complete "${words[1,CURRENT-1]} $QIPREFIX$PREFIX" 2>/dev/null)}")

for line in $lines[2,-1]; do
    word=${line%%$'\t'*}
    entry=${word//:/\\:}:${line#*$'\t'}
    if [[ $word == *[=.\(] ]]; then
        partial+=(${entry%:})
    else
        whole+=(${entry%:})
    fi
done
_describe ccsim whole -- partial -S '' && result=0

if [[ $lines[1] == files* ]]; then
    compset -P 1 '--*='
    _files && result=0
fi
return result
