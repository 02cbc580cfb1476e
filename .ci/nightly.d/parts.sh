# shellcheck shell=bash disable=SC2046,SC2154
# The parts of .ci/nightly, each a function of that name. A part writes its reports to $out/PART or $out/PART-*, and prints a line
# that begins with "SKIPPED: " before it returns 77.

# size FULL SHORT: prints the value for this run.
size() { if [ -z "$short" ]; then echo "$1"; else echo "$2"; fi; }

# some CHOICE…: prints all choices. A short run gets one, which the seed chooses, so that successive runs cover them all.
some() {
    local choices=("$@") hash
    # With the seed alone, two lists of the same length would always give the same pairs.
    hash=$(cksum <<<"$seed $*")
    [ -z "$short" ] || choices=("${choices[${hash%% *} / 256 % $#]}")
    [ -z "$short" ] || echo "chose ${choices[0]} from: $*" >&2
    echo "${choices[*]}"
}

sequences=${NIGHTLY_SEQUENCES:-$(size 200 1)}
recovery_s=${NIGHTLY_RECOVERY:-$(size 120 40)}
client_rounds=${NIGHTLY_CLIENT:-1}
own_s=${NIGHTLY_OWN:-$(size 300 60)}
regions_s=${NIGHTLY_REGIONS:-$(size 300 1)}
upgrade_s=${NIGHTLY_UPGRADE:-$(size 300 90)}
hour_s=${NIGHTLY_HOUR:-$(size 3600 30)}
matrix_s=${NIGHTLY_MATRIX:-$(size 20 6)}
fuzz_s=${NIGHTLY_FUZZ:-$(size 15 60)}
schedules=${NIGHTLY_SCHEDULES:-$(size 100000 500)}

# Time allowed in addition to a run's load: start, warm-up, healing faults, recovery and checking, on a busy machine.
spare_s=1200

# worse STATUS: keeps the worse of that exit code and $worst. A failure outweighs a check that is skipped or has no verdict.
worse() { [[ ! $worst =~ ^(0|2|77)$ ]] || worst=$1; }

# checks NAME…: runs these scripts of .ci/checks.
checks() {
    local check worst=0
    for check; do
        within "$spare_s" ".ci/checks/$check" || worse $?
    done
    return "$worst"
}

# fault_run PART SECONDS RATE FAULTS [OPTION…]: in a short run, each fault comes once, because a random schedule could miss some.
fault_run() {
    local options=(--rate "$3")
    [ -z "$short" ] || options=(--rate 50 --warm-up 8 --quiet 2000 --steps "$(sed -E 's/[^,]+/4000/g' <<<"$4")")
    within $(($2 * 2 + spare_s)) ./omnirelay jepsen run --nemesis "$4" --time-limit "$2" "${options[@]}" --seed "$seed" \
        --out "$out/$1" "${@:5}"
}

samples() { checks $(some samples shard-workers grpc-xds); }

frameworks() { SPRING_BOOTS=$(some 3 4) checks $(some applications spring-cloud testkit); }

expiry() { EXPIRY_OUTAGES=$(some partition pause restart restore) checks expiry; }

languages() { checks other-languages; }

artifacts() { checks maven-artifacts; }

migration() { SPRING_BOOTS=$(some 4 3) OLD_REGISTRIES=$(some eureka consul) checks spring-migration; }

kubernetes() { checks kubernetes; }

operations() { OPERATIONS_RATE=$(size 200 50) checks operations; }

console() { CONSOLE_PERCENT=$(size 100 10) checks console; }

consul() {
    CONSUL_SEED=$seed SPRING_BOOTS=$(some 3 4) \
        within $((2 * spare_s)) .ci/checks/consul $(some differential clients spring migration invariant outage)
}

portability() { within "$spare_s" .ci/checks/portability no_proc $(some maven powershell windows); }

formats() {
    local format
    if [ -z "$short" ]; then
        within $((2 * spare_s)) .ci/checks/packages
    else
        # .ci/run checks the archive. The part packages uses the .deb.
        format=$(some deb image cli)
        PACKAGES_FORMATS=tar,deb,${format/cli/cli-tar,cli-zip} within $((2 * spare_s)) .ci/checks/packages build "$format" checkout
    fi
}

packages() {
    local chosen=(build service judges git same-bytes untrained arm64)
    if [ -n "$short" ]; then
        # The other steps each build the packages again.
        chosen=(service judges)
        has_passed formats || chosen=(build "${chosen[@]}")
    fi
    PACKAGES_FORMATS=$(size '' deb) within $((3 * spare_s)) .ci/checks/packages "${chosen[@]}"
}

footprint() { within "$spare_s" .ci/measurements/footprint; }

hyperscale() {
    HYPERSCALE_PERCENTS=${HYPERSCALE_PERCENTS:-$(size '10 100' 1)} HYPERSCALE_OUT=$out/hyperscale \
        within $((5 * spare_s)) .ci/measurements/hyperscale
}

fuzz() {
    FUZZ_SECONDS=$fuzz_s FUZZ_TRIES=$(size '' 300) FUZZ_EVERY=$(size 1 6) FUZZ_SEED=$seed FUZZ_OUT=$out/fuzz \
        within $((100 * fuzz_s + 2 * spare_s)) .ci/checks/fuzz
}

alerts() { ALERTS_FOR=$(size 10 5) within $((2 * spare_s)) .ci/checks/alerts $(size '' "$(some quorum regions)"); }

recovery() { fault_run recovery "$recovery_s" 300 torn-write,install,power --require torn-write,install,power; }

own() {
    fault_run own "$own_s" 100 kill:plan,worker:kill,worker:pause,worker:cut,worker:retire,worker:drain,kill,pause,partition:leader \
        --workload own
}

hour() { fault_run hour "$hour_s" 100 kill,wipe,pause,transfer; }

client() {
    local faults='' steps='' planned_ms=0 round fault
    for ((round = 0; round < client_rounds; round++)); do
        for fault in $(some kill=3000 stop=3000 restart=3000 pause=30000 isolate=12000); do
            faults+=",${fault%=*}:follower,${fault%=*}:leader"
            steps+=",${fault#*=},${fault#*=}"
            planned_ms=$((planned_ms + 2 * (${fault#*=} + 3000)))
        done
    done
    faults+=,silence,bandwidth steps+=,8000,6000 planned_ms=$((planned_ms + 20000))
    within $((client_rounds * 300 + spare_s)) ./omnirelay jepsen run --workload client --nemesis "${faults#,}" --steps "${steps#,}" \
        --quiet 3000 --time-limit $((planned_ms / 1000 + 3)) --rate 10 --concurrency 1n --seed "$seed" --out "$out/client"
}

regions() {
    local worst=0
    within $((regions_s * 2 + spare_s)) ./omnirelay jepsen run --workload mirror \
        --nemesis "$(size failover,failover:kill,region:kill,region:pause,link:one-way,link:cut failover,link:cut)" \
        --time-limit "$regions_s" --rate "$(size 300 50)" --seed "$seed" --out "$out/regions" || worse $?
    # The lag is read in whole seconds, and may be off by 5 %.
    REGIONS_RECORDS=${REGIONS_RECORDS:-$(size 1000000 5000)} REGIONS_CUT_SECONDS=${REGIONS_CUT_SECONDS:-$(size 600 45)} \
        within $((2 * spare_s)) bash .ci/checks/regions || worse $?
    return "$worst"
}

scenarios() {
    # One scenario runs on a live quorum, and one in a sandbox.
    within $((2 * spare_s)) ./omnirelay chaos run deploy/chaos/chaos-scenarios.yaml ${short:+--only leader-moved,leader-lost} \
        --seed "$seed" --out "$out/scenarios" --history "$(dirname "$out")/scenarios.jsonl"
}

releases() { process_tests "$((2 * spare_s))" cli 'Released*IT'; }

upgrade() { UPGRADE_OUT=$out/upgrade UPGRADE_SEED=$seed UPGRADE_RATE=$(size 100 30) UPGRADE_APPLICATIONS=$(size 50 30) checks upgrade; }

upgrades() {
    local -x UPGRADE_SEED=$seed UPGRADE_SECONDS=$upgrade_s UPGRADE_RATE
    UPGRADE_RATE=$(size 100 30)
    if [ -z "$short" ]; then
        UPGRADE_OUT=$out/upgrades UPGRADE_NODES=5 UPGRADE_APPLICATIONS=200 within $((upgrade_s * 5 + spare_s)) .ci/checks/upgrade || return
    fi
    # Faults that kill members may make calls fail.
    UPGRADE_OUT=$out/upgrades-faults UPGRADE_APPLICATIONS=0 UPGRADE_FAULTS=$(some kill pause partition:leader transfer | tr ' ' ,) \
        UPGRADE_WORKLOADS=register,append,audit,idem,lease,lock,rbac,shard,watch \
        within $((upgrade_s * 5 + spare_s)) .ci/checks/upgrade
}

matrix() {
    # The matrix limits each of its runs; this limits the total. The default rate saturates slow cores, and each load then lasts
    # longer. A short run has one fault each of a process, the network, a clock and a disk.
    within $((40 * (matrix_s + spare_s / 3))) ./omnirelay jepsen matrix --faults-per-run 8 --rate "$(size 200 50)" \
        ${short:+--nemesis kill,partition:leader,clock,disk-full} --time-limit "$matrix_s" --seed "$seed" --out "$out/matrix"
}

# On loopback, few messages are in flight when a fault begins. The upgrade adds members of the released version.
latency() {
    local rtt=40ms sync=5ms faults=kill,pause,partition:leader,partition:one-way,loss,transfer
    within $((8 * (matrix_s + spare_s / 3))) ./omnirelay jepsen matrix --rtt "$rtt" --sync "$sync" \
        --nemesis "$(size "$faults,power,member" pause,loss)" --faults-per-run 8 --rate "$(size 100 36)" --time-limit "$matrix_s" \
        --seed "$seed" --out "$out/latency" || return
    [ -z "$short" ] || return 0
    UPGRADE_OUT=$out/latency-upgrade UPGRADE_SEED=$seed UPGRADE_SECONDS=$upgrade_s UPGRADE_RTT=$rtt UPGRADE_SYNC=$sync \
        UPGRADE_APPLICATIONS=0 UPGRADE_FAULTS=$faults within $((upgrade_s * 5 + spare_s)) .ci/checks/upgrade
}

processes() {
    local since=$EPOCHSECONDS maven=(mvn -B -ntp -q -Dquick -Pprocesses -pl '!client-sdk/shaded' -Dit.tier=nightly)
    maven+=(-Dtest=None -Dsurefire.failIfNoSpecifiedTests=false -Dflip.seed="$seed")
    # These two take the longest, and the part lifecycle has the same steps.
    [ -z "$short" ] || maven+=('-Dit.test=*IT,!AgeingIT,!RandomSequencesIT' -Dfailsafe.failIfNoSpecifiedTests=false)
    # The benchmarks' tests compare with Consul, and are skipped without it.
    .ci/checks/consul tools || true
    # The results are checked afterwards, so that a failure in one module does not prevent the tests of the others.
    PATH=$PATH:$PWD/.ci/target/consul/bin within $((3 * spare_s)) "${maven[@]}" integration-test || return
    bash .ci/checks/test-reports slowest "$since"
    bash .ci/checks/test-reports skipped "$since"
    "${maven[@]}" failsafe:verify
}

# process_tests SECONDS MODULE TESTS [OPTION…]
process_tests() {
    within "$1" mvn -B -ntp -q -Dquick -pl "$2" -am verify -Dtest=None -D{surefire,failsafe}.failIfNoSpecifiedTests=false \
        -Dit.test="$3" "${@:4}"
}

careless() {
    local tests=FullRegistryIT sizes=()
    # .ci/run has the others at their smallest size.
    if [ -z "$short" ]; then
        tests+=,CarelessClientIT,CarelessApplicationIT,ManyWatchesIT,EverNewNamesIT
        sizes=(-Dcareless.rounds=5 -Dcareless.floods=40 -Dapplication.rounds=60 -Dwatches.tcp=5000 -Dnames.locks=1000000)
    fi
    # FullRegistryIT starts a Consul agent from the distribution.
    process_tests $((3 * spare_s)) server "$tests" "${sizes[@]}" -D{careless,application}.seed="$seed" \
        -Dserver.distribution="$PWD/cli/target/dist"
}

lifecycle() {
    process_tests $((sequences * 15 + spare_s)) cli RandomSequencesIT -Dlifecycle.sequences="$sequences" -Dlifecycle.seed="$seed"
}

keycloak() {
    local version=26.7.3 directory=$PWD/cli/target/keycloak
    mvn -B -ntp -q -N dependency:unpack -Dartifact="org.keycloak:keycloak-quarkus-dist:$version:tar.gz" \
        -DoutputDirectory="$directory" -DmarkersDirectory="$directory" || return
    process_tests "$spare_s" cli KeycloakIT -Dkeycloak.home="$directory/keycloak-$version"
}

isolation() {
    within "$spare_s" mvn -B -ntp -q -Dquick -pl server -am package -Dtest=NonInterferenceTest -Dsurefire.failIfNoSpecifiedTests=false \
        -Disolation.seed="$seed" -Disolation.seeds="$(size 10 1)"
}

workers() {
    local count
    count=$(size 10000 200)
    within $((count / 2 + spare_s)) mvn -B -ntp -q -Dquick -pl jepsen -am package -Dtest=ShardServiceProperties \
        -Dsurefire.failIfNoSpecifiedTests=false -Dshards.seed="$seed" -Dshards.schedules="$count"
}

rules() {
    local count
    count=$(size 5000 100)
    within $((count + spare_s)) mvn -B -ntp -q -Dquick -pl raft-state-machine/domain -am package -Dtest=RulesProperties \
        -Dsurefire.failIfNoSpecifiedTests=false -Drules.seed="$seed" -Drules.runs="$count"
}

gradual() {
    local count
    count=$(size 10000 300)
    within $((count / 5 + spare_s)) mvn -B -ntp -q -Dquick -pl server -am package -Dtest=ReleaseProperties \
        -Dsurefire.failIfNoSpecifiedTests=false -Dreleases.seed="$seed" -Dreleases.schedules="$count"
}

simulation() {
    # Less inlining, as in a node: at first the compiler takes a whole core.
    local flags='-XX:+UseParallelGC -Xms1g -XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6'
    OMNIRELAY_JEPSEN_JAVA_OPTS=$flags within $((schedules / 20 + spare_s)) \
        ./omnirelay jepsen sim --schedules "$schedules" --seed "$seed" --out "$out/simulation-failure.json"
}
