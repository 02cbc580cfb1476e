# For the checks with applications outside of this build, which have our artifacts by their coordinates: a folder of their
# own, $work, with a quorum in it, and a Java of users', $java. To be sourced, in the checkout's root.

work=$(mktemp -d)
quorum=$work/quorum
export OMNIRELAY_STATE_DIR=$work/state

finish() {
    status=$?
    jobs -p | xargs -r kill -9 2>/dev/null || true
    "${launcher:-./omnirelay}" quorum down --data "$quorum" >/dev/null 2>&1 || true
    [ "$status" -eq 0 ] || tail -n 40 "$work"/*.log "$quorum"/{,*/}node-*/log/console.log 2>/dev/null || true
    rm -rf "$work"
    exit "$status"
}
trap finish EXIT

# Users of the SDK may be on 17.
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
for candidate in /usr/lib/jvm/*; do
    if [ -x "$candidate/bin/java" ] && grep -q '^JAVA_VERSION="17\.' "$candidate/release" 2>/dev/null; then
        java=$candidate/bin/java
    fi
done

# Puts these modules, and what they need, into the local Maven repository.
install_modules() {
    mvn -B -ntp -q -Dquick -Dmaven.test.skip=true -pl "$1" -am install >"$work/install.log" 2>&1
}

# The first of 30 ranges of ports in which nobody answers: for three nodes, and six applications from 30 on.
free_base_port() {
    local base offset
    for base in $(seq "${OUTSIDE_BASE_PORT:-24100}" 100 27000); do
        for offset in 0 1 2 3 10 11 12 13 20 21 22 23 30 31 32 33 34 35; do
            if (exec 3<>"/dev/tcp/127.0.0.1/$((base + offset))") 2>/dev/null; then
                continue 2
            fi
        done
        echo "$base"
        return
    done
    return 1
}

# Starts a quorum of so many nodes; $work/quorum/client.yaml is for its clients, $base its first port.
start_quorum() {
    base=$(free_base_port)
    ./omnirelay quorum up --data "$work/quorum" --nodes "$1" --base-port "$base" >"$work/up.log" 2>&1
}
