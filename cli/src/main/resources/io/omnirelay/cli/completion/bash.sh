# shellcheck shell=bash
_omnirelay_alias() { printf %s "${BASH_ALIASES[$1]-}"; }

_complete_omnirelay() {
    local before=${COMP_LINE:0:COMP_POINT} redirection='[<>] *[^ ]*$' fallback='' ending
    COMPREPLY=()
    [[ $before =~ $redirection ]] || {
        IFS= read -r fallback
        # Bash replaces only $2, which is the part of the word after a quote, "=" or ":".
        while IFS= read -r ending; do COMPREPLY+=("$2$ending"); done
    } < <(_omnirelay_ask "$1" "$before" "${COMP_LINE:COMP_POINT}")
    case ${COMPREPLY[*]-}/$fallback in
        *[=:]/*) compopt -o nospace ;;
        /none) ;;
        /directories) compopt -o dirnames ;;
        /*) compopt -o default ;;
    esac
}

# Bash does not look for the completion of the command that an alias stands for.
_omnirelay_register() {
    local name command='^(env +)?([A-Za-z0-9_]+=.* )?(([^ ]*|[~/"].*)/)?omnirelay"?( |$)'
    complete -F _complete_omnirelay omnirelay
    for name in "${!BASH_ALIASES[@]}"; do
        if [[ ${BASH_ALIASES[$name]} =~ $command ]]; then complete -F _complete_omnirelay -- "$name"; fi
    done
}
_omnirelay_register
