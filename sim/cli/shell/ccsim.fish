# Completion of ccsim for fish. The program supplies the candidates (sim/cli/README.md).

function __ccsim_ask
    set -l program (string replace -r '^~' -- $HOME (commandline -opc)[1])
    type -q -- $program; and $program help --complete (commandline -pc | string collect) 2>/dev/null
end

complete -c ccsim --no-files --arguments '(__ccsim_ask)[2..]'
complete -c ccsim --force-files --condition 'string match -q "files*" -- (__ccsim_ask)[1]'
