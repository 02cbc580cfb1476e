# shellcheck shell=bash
# Completion for omnirelay in bash and zsh. The program computes the answers, so this script works with later versions too.

# Sets args to the program and its arguments, and settings to the variables that are assigned before it. Quotes, aliases, ~ and
# $NAME are resolved. Nothing else is evaluated, because the user has not run the line yet.
# $1 is the command's name, and $2 the line, with \1 at the cursor.
_omnirelay_split() {
    local rest="$2 " word='' started='' quote='' seen=' ' char alias
    local variable='^[{]?([A-Za-z_][A-Za-z0-9_]*)[}]?' substitution='^[(][^)]*[)]' user='^[A-Za-z0-9_.]*'
    local assignment='^[A-Za-z_][A-Za-z0-9_]*='
    while [[ -n $rest ]]; do
        char=${rest:0:1} rest=${rest:1}
        case $quote$char in
            "'" | '"') quote=$char started=yes ;;
            "''" | '""') quote='' ;;
            \\ | \"\\)
                [[ ${rest:0:1} == $'\n' ]] || word+=${rest:0:1}
                rest=${rest:1}
                ;;
            '$' | '"$')
                if [[ $rest =~ $variable ]]; then
                    eval "word+=\${${BASH_REMATCH[1]}-}"
                    rest=${rest:${#BASH_REMATCH[0]}}
                else
                    word+=$char
                    [[ $rest =~ $substitution ]] && rest=${rest:${#BASH_REMATCH[0]}}
                fi
                ;;
            '~')
                if [[ (-z $word || $word == *=) && $rest =~ $user ]]; then
                    eval "char=~${BASH_REMATCH[0]-}"
                    rest=${rest:${#BASH_REMATCH[0]}}
                fi
                word+=$char
                ;;
            ' ' | $'\t' | $'\n' | ';' | '|' | '&' | '(')
                if [[ -z $word$started ]]; then
                    :
                elif ((${#args[@]})); then
                    args+=("$word")
                elif [[ $word =~ $assignment ]]; then
                    settings+=("$word")
                elif [[ $seen != *" $word "* ]] && alias=$(_omnirelay_alias "$word") && [[ -n $alias ]]; then
                    seen+="$word " rest="$alias $rest"
                elif [[ ${word##*/} == omnirelay || ($word == "$1" && $seen != *" $word "*) ]]; then
                    # Words before the program, such as env or sudo, are skipped.
                    args=("$word")
                fi
                word='' started=''
                if [[ $char != ' ' && $char != $'\t' ]]; then
                    [[ $rest == *$'\1'* ]] || return 0
                    args=() settings=()
                fi
                ;;
            *) word+=$char ;;
        esac
    done
    [[ -z $quote ]] || args+=("$word")
}

# Prints the program's answer. $1 is the command's name, and $2 and $3 are the text before and after the cursor.
_omnirelay_ask() (
    [[ -z ${ZSH_VERSION-} ]] || emulate zsh -o ksh_arrays -o bash_rematch
    args=() settings=()
    set +u
    _omnirelay_split "$1" "$2"$'\1'"$3"
    ((${#args[@]})) || exit 0
    printf '%s\0' "${args[@]}" | {
        ((${#settings[@]} == 0)) || export "${settings[@]}"
        "${args[0]}" mesh __complete
    }
) 2>/dev/null
