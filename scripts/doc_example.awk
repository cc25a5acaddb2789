# Makes the edits of docs/contributing/new-algorithm.md (the first file) in the locking skeleton or in its test (the second file).
# The page's first C block replaces the function `conflict`. Its second C block is added to the array `trials`.
NR == FNR {
    if (/^```/) count += inside = $0 == "```c"
    else if (inside) block[count] = block[count] $0 "\n"
    next
}
/^static enum cc_status conflict/, /^}/ {
    if (/^}/) printf "%s", block[1]
    next
}
{ print }
/trials\[\] = / { printf "%s", block[2] }
