_omnirelay_alias() { print -rn -- "${aliases[$1]-}"; }

_complete_omnirelay() {
    local -a answer=("${(@f)$(_omnirelay_ask "$words[1]" "$PREBUFFER$LBUFFER" "$RBUFFER"; print .)}")
    local -a endings=("${(@)answer[2,-2]}")
    compset -P 1 '-*='
    if (($#endings)); then
        compset -P '*,'
        local -a values=("$PREFIX${^endings[@]}")
        compadd -S '' -- ${(M)values:#*[=:]}
        compadd -- ${values:#*[=:]}
        return 0
    fi
    case $answer[1] in
        none) return 1 ;;
        directories) _files -/ ;;
        *) _files ;;
    esac
}

(($+functions[compdef])) || { autoload -U compinit && compinit; }
compdef _complete_omnirelay omnirelay
