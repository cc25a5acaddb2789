# Prints each difference between the input objects and the table under $heading in $page (docs/lookup/json.md).

def objects_in($path): reduce ($path | split("."))[] as $key (.; [.[][$key] | (arrays[], .) | objects]);

[inputs] as $answers
| [$page | split("\n## ")[] | split("\n") | select(.[0] == $heading)[] | select(startswith("|")) | split("|")
   | {path: (.[1] | gsub(" "; "")), field: (.[2] | scan("`([^`]+)`")[0]), types: [.[3] | scan("[a-z]+")]}]
| if length == 0 then "no table" else
    group_by(.path)[] | .[0].path as $path | (map({(.field): .types}) | add) as $types
    | $answers | objects_in($path)
    | if length == 0 then "\($path): no object" else
        .[] | (to_entries[] | (.value | type) as $type | select($types[.key] // $types["*"] // [] | index([$type]) | not)
               | "\($path).\(.key): undocumented \($type)"),
              (($types | map_values(.[0]) | with_entries(select(.value != "optional")) | keys) - ["*"] - keys
               | "\($path).\(.[]): missing")
      end
  end
