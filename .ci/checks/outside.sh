# shellcheck shell=bash disable=SC2034
# Shared by the checks of applications outside this build, which depend on our artifacts by their Maven coordinates. Provides a
# work directory $work with a quorum in it, and the command $java. Source it in the checkout's root.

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

java=${JAVA_HOME:+$JAVA_HOME/bin/}java

# Puts these modules, and what they need, into the local Maven repository.
install_modules() {
    mvn -B -ntp -q -Dquick -Dmaven.test.skip=true -pl "$1" -am install >"$work/install.log" 2>&1
}

# Finds the first of 30 port ranges in which nothing listens. A range serves three nodes, and six applications from offset 30.
free_base_port() {
    local base offset first=${OUTSIDE_BASE_PORT:-24100}
    for base in $(seq "$first" 100 $((first + 2900))); do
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

# Starts a quorum with the given number of nodes; $work/quorum/client.yaml is for its clients, $base its first port.
start_quorum() {
    base=$(free_base_port)
    ./omnirelay quorum up --data "$work/quorum" --nodes "$1" --base-port "$base" >"$work/up.log" 2>&1
}

small_jvm=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)

say() { printf '%s (%d s)\n' "$1" "$SECONDS"; }

# eventually WHAT COMMAND…: waits until the command succeeds. On a timeout it calls the script's function show.
eventually() {
    local what=$1 end=$((SECONDS + 180))
    shift
    until "$@"; do
        [ "$SECONDS" -lt "$end" ] || { echo "not ok - timed out waiting for: $what" && show && exit 1; }
        sleep 0.2
    done
    say "ok - $what"
}

# copy_sample SAMPLE NAME: copies the sample's sources to $work/NAME.
copy_sample() {
    mkdir "$work/$2"
    cp -r "samples/$1/pom.xml" "samples/$1/src" "$work/$2"
}

version_of() { sed -n "s|.*<$1.version>\(.*\)</.*|\1|p" pom.xml; }

# copy_spring_sample MAJOR NAME: as copy_sample, with that version of Spring Boot and its release of Spring Cloud.
copy_spring_sample() {
    copy_sample spring-boot "$2"
    sed -i -e "/<parent>/,/<\/parent>/s|<version>.*</version>|<version>$(version_of "spring-boot-$1")</version>|" \
        -e "s|<spring-cloud.version>[^<]*|<spring-cloud.version>$(version_of "spring-cloud-$1")|" "$work/$2/pom.xml"
}

build() { mvn -B -ntp -q -f "$work/$1/pom.xml" package >"$work/$1.log" 2>&1; }

# The testkit's processes exit with the tests, or once they have written the AOT cache for the next start.
await_test_registries() {
    for _ in $(seq 1200); do
        pgrep -f "io.meshkit.server.MemoryServer $work/" >/dev/null || return 0
        sleep 0.1
    done
    echo 'a test registry has outlived its tests' >"$work/left.log"
    return 1
}
