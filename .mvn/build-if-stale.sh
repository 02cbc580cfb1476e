# shellcheck shell=sh disable=SC2154
# The part of the omnirelay launcher that builds a source checkout. The launcher sets here, dist, stamp and java_home, and defines fail.

lock_dir=$here/target/omnirelay-build.lock

# Prints the POMs and sources that are newer than the file $1.
changed_since() {
    (cd "$here" && find pom.xml .mvn omnirelay ./*/pom.xml ./*/src/main ./*/src/build ./server/*/pom.xml ./server/*/src/main \
        ./cli/*/pom.xml ./cli/*/src/main ./jepsen/*/pom.xml ./jepsen/*/src/main \
        ./raft-state-machine/*/pom.xml ./raft-state-machine/*/src/main -newer "$1" -print 2>/dev/null)
}

product_is_stale() {
    [ ! -f "$stamp" ] || changed_since "$stamp" | grep -qEv '^\./(jepsen|bench)/'
}

tools_are_stale() {
    [ ! -f "$dist/tools/.built" ] || changed_since "$dist/tools/.built" | grep -q .
}

# True if the arguments are those of a test tool. Common options may come before its name.
needs_tools() {
    while [ $# -gt 0 ]; do
        case $1 in
            jepsen | bench | chaos) return 0 ;;
            --context | --timeout | --transport | --node | --consistency | --output | -o) [ $# -eq 1 ] || shift ;;
            -*) ;;
            *) return 1 ;;
        esac
        shift
    done
    return 1
}

# True if the command with these arguments needs a build. Sets build_options to Maven's options for it.
is_stale() {
    build_options='-pl cli'
    ! needs_tools "$@" || build_options='-pl jepsen/tools'
    product_is_stale && return 0
    # The product's jars stay in place, because a training or another command may be opening them.
    build_options="$build_options -Ddist.skip"
    needs_tools "$@" && tools_are_stale
}

# Waits for any other build to finish, then takes the build lock. The lock is a directory that names its owner.
lock() {
    mkdir -p "$here/target" || fail "cannot write to $here/target"
    waiting=''
    while ! mkdir "$lock_dir" 2>/dev/null; do
        owner=''
        [ -r "$lock_dir/pid" ] && read -r owner <"$lock_dir/pid"
        if [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; then
            # The lock's owner died. If several processes notice this, only one rename succeeds.
            mv "$lock_dir" "$lock_dir.dead.$$" 2>/dev/null && rm -rf "$lock_dir.dead.$$"
            continue
        fi
        if [ -z "$waiting" ]; then
            waiting=yes
            printf 'omnirelay: waiting for another build of this checkout (process %s)\n' "${owner:-unknown}" >&2
        fi
        sleep 1
    done
    echo $$ >"$lock_dir/pid"
}

unlock() {
    rm -rf "$lock_dir"
}

# Prints the first module of Maven's log that is not finished, and what is being done to it: "[2/12] meshkit-api: compiling".
build_step() {
    awk '
        / Building .* \[[0-9]+\/[0-9]+\]$/ { total = $NF; gsub(/.*\/|\]/, "", total) }
        / --- .* @ .* ---$/ {
            module = $(NF - 1)
            if (!(module in doing)) { order[++started] = module; doing[module] = "preparing" }
            if (/ --- protobuf/) doing[module] = "generating code"
            if (/\((default-compile|generated-code)\)/) doing[module] = "compiling"
            if (/\(default-jar\)/ || started == 1) finished[module] = 1
            if (/\(dist\)/) assembling = 1
        }
        /Download(ing|ed) from / { downloading = 1 }
        / --- |Compiling / { downloading = 0 }
        END {
            for (done = 0; done < started && order[done + 1] in finished; done++) ;
            if (downloading) print "downloading dependencies"
            else if (assembling) print "assembling the distribution"
            else if (done < started) printf "[%d/%d] %s: %s\n", done + 1, total, order[done + 1], doing[order[done + 1]]
            else if (!started) print "starting Maven"
        }' "$log"
}

# Shows each step while Maven runs: on one line in a terminal, and otherwise on a line of its own.
show_progress() {
    shown=''
    while kill -0 "$maven_pid" 2>/dev/null; do
        step=$(build_step)
        step=${step:-$shown}
        if [ -t 2 ]; then
            printf '\romnirelay: %3d s  %-56s' "$(($(date +%s) - started))" "$step" >&2
        elif [ "$step" != "$shown" ]; then
            printf 'omnirelay: %3d s  %s\n' "$(($(date +%s) - started))" "$step" >&2
        fi
        shown=$step
        sleep 1
    done
    [ ! -t 2 ] || printf '\r%75s\r' '' >&2
}

# Builds the distribution, with Maven's output in a log.
build() {
    maven=${OMNIRELAY_MAVEN:-mvn}
    command -v "$maven" >/dev/null 2>&1 ||
        fail "needs Maven 3.10 to build this checkout, and found none. Install it from https://maven.apache.org/download.cgi."
    log=$here/target/omnirelay-build.log
    : >"$log"
    printf 'omnirelay: building (log: %s)\n' "$log" >&2
    started=$(date +%s)
    # On the JDK that was found, so that Maven compiles in its own process. Tests and static analysis are left to `mvn verify`.
    # shellcheck disable=SC2086 # Word splitting of the options is intended.
    (cd "$here" && JAVA_HOME=$java_home exec "$maven" -B -Dquick -Dmaven.test.skip=true $build_options -am package) \
        >"$log" 2>&1 </dev/null &
    maven_pid=$!
    trap 'kill "$maven_pid" 2>/dev/null; unlock; exit 130' INT TERM HUP
    show_progress
    wait "$maven_pid"
    status=$?
    trap 'unlock; exit 130' INT TERM HUP
    seconds=$(($(date +%s) - started))
    if [ "$status" -ne 0 ]; then
        printf 'omnirelay: the build failed after %d s. Its errors:\n\n' "$seconds" >&2
        if grep -q '^\[ERROR\]' "$log"; then
            grep '^\[ERROR\]' "$log" | head -n 30 >&2
        else
            tail -n 30 "$log" >&2
        fi
        unlock
        printf '\n' >&2
        fail "the whole log is in $log"
    fi
    printf 'omnirelay: built in %d s\n' "$seconds" >&2
}

build_if_stale() {
    is_stale "$@" || return 0
    lock
    trap 'unlock; exit 130' INT TERM HUP
    # The previous holder of the lock may have built it.
    if is_stale "$@"; then
        build
    fi
    unlock
    trap - INT TERM HUP
}
