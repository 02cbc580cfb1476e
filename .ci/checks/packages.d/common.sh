# shellcheck shell=bash disable=SC2034,SC2154
# What the parts of .ci/checks/packages share. Each has a directory $work, and defines a function omnirelay.

PATH=$PATH:/usr/sbin:/sbin
unset "${!OMNIRELAY_@}"
packages=${PACKAGES:-$PWD/target/packages}
arch=$(dpkg --print-architecture)
root=${work:-}/root
# The first process of a namespace gets only the signals that it handles.
trap 'exit 130' INT TERM

ok() { printf 'ok - %s\n' "$1"; }

die() {
    printf 'not ok - %s\n' "$1" >&2
    exit 1
}

skip() {
    printf 'SKIPPED: %s\n' "$1"
    exit 77
}

# check WHAT COMMAND…: it succeeds.
check() { says "$1" '' "${@:2}"; }

# says WHAT PATTERN COMMAND…: it succeeds, and prints that.
says() {
    local said
    { said=$("${@:3}" 2>&1) && grep -qE -- "$2" <<<"$said"; } || die "$1: $(tail -n 40 <<<"$said")"
    ok "$1"
}

# silent WHAT COMMAND…: it succeeds, and prints nothing.
silent() {
    local said
    { said=$("${@:2}" 2>&1) && [ -z "$said" ]; } || die "$1: $(tail -n 40 <<<"$said")"
    ok "$1"
}

fails() { ! "$@"; }

# soon COMMAND…: it succeeds within five minutes.
soon() {
    local end=$((SECONDS + 300))
    until "$@"; do
        [ "$SECONDS" -lt "$end" ] || return 1
        sleep "${pause:-0.5}"
    done
}

need() {
    [ "$(dpkg-query -Wf '${db:Status-Status}\n' "$@" 2>/dev/null | grep -cx installed)" -ne $# ] || return 0
    apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

# make_packages OPTION…: in the checkout that is the current directory.
make_packages() {
    mvn -B -ntp -q -Dquick -Ppackages -Dmaven.test.skip=true -pl deploy/packages -am "$@" package
}

# Prints the JDK that the launcher uses.
jdk_home() { OMNIRELAY_JAVA_OPTS=-XshowSettings:properties cli/target/dist/bin/omnirelay --version 2>&1 | sed -n 's/^ *java\.home = //p'; }

# From here on, `offline COMMAND…` runs in a network that has only a loopback, with every port free.
private_network() {
    touch "$work/network"
    unshare --net="$work/network" ip link set lo up
}

offline() { nsenter --net="$work/network" "$@"; }

# Sets $kept to an archive of the smallest Debian 12 with these packages; it is kept for the next time.
debian_archive() {
    . .ci/checks/cache.sh
    kept=$cache/debian-12${1:+-$1}.tar
    if [ ! -f "$kept" ]; then
        local partial
        partial=$(mktemp "$kept.XXXXXX")
        mmdebstrap --quiet --variant=essential --include="passwd,libstdc++6${1:+,$1}" --dpkgopt=force-unsafe-io bookworm >"$partial"
        mv "$partial" "$kept"
    fi
}

# Unpacks that archive to $root.
debian_root() {
    local kept
    debian_archive "$1"
    mkdir "$root"
    tar -xf "$kept" -C "$root"
    echo '127.0.0.1 localhost' >"$root/etc/hosts"
}

# The same, prepared for `inside`. As on a hardened host, nothing in its /tmp can be run.
empty_root() {
    debian_root ''
    mount --bind "$root" "$root"
    mount -o remount,bind,dev,exec "$root"
    mount -t proc proc "$root/proc"
    mount -t tmpfs -o noexec tmpfs "$root/tmp"
    private_network
    check 'the root has no Java' inside sh -c '! command -v java && [ ! -e /usr/lib/jvm ]'
}

# Runs a command in $root, as $user with the home directory $home, or else as root.
inside() {
    offline chroot --userspec="${user:-0:0}" "$root" env -i -C "${home:-/root}" HOME="${home:-/root}" PATH=/usr/sbin:/usr/bin "$@"
}

# Prints the commands that follow the given words in the README.
readme() {
    awk -v words="**$1**" 'index($0, words) == 1 { found = 1 } on && /^```/ { exit } on; found && /^```sh/ { on = 1 }' README.md | grep .
}

# The processes of this part's nodes.
nodes() { grep -ls 'io[.]meshkit.server.RegistryServer' /proc/[0-9]*/cmdline | cut -d/ -f3 || true; }

# Checks how many nodes run from the AOT cache. A JVM rejects a cache silently, so this asks the kernel.
nodes_use_cache() {
    local pid count=0
    for pid in $(nodes); do
        grep -q '/server\.aot$' "/proc/$pid/maps" || die 'a node runs without its AOT cache'
        ! grep -E ' /tmp/lib[^/]*\.so' "/proc/$pid/maps" || die 'a node has unpacked a native library'
        count=$((count + 1))
    done
    check "nodes that run from the AOT cache: $1" test "$count" -eq "$1"
}

# at_most MEGABYTES FILE: guards the download size of a package.
at_most() {
    local bytes
    bytes=$(stat --format=%s "$2")
    check "${2##*/} has $bytes bytes, and may have $1 MB" test "$bytes" -le $(($1 * 1000000))
}

# refused WHAT PATTERN COMMAND…: it ends with exit code 2, and prints that.
refused() { says "$1" "$2" exits_with 2 "${@:3}"; }

exits_with() {
    local status=0
    "${@:2}" || status=$?
    [ "$status" -eq "$1" ]
}

lines() { "$@" | wc -l; }

# A command without an AOT cache can spend the default 10 s on its first call, while another check keeps the cores busy.
call() { omnirelay "$@" --timeout 2m; }

imports() { says 'the sample is imported' '"created": ?1204' call mesh import "$1" --json; }

has_sample() { says "$1" '^320$' lines call mesh shards list --namespace lakehouse.events -o name; }

# Exercises the main features of a registry that contains the sample mesh.
exercise() {
    local peer=eu-central-1-worker-015 plan
    has_sample 'shards are listed'
    says 'peers are listed over HTTP/3' gateway call mesh peers list --role gateway --limit 5 --transport http3
    says 'clusters are listed over gRPC' lakehouse-us-east-1 call mesh clusters list --transport grpc
    plan=$(call mesh shards rebalance plan lakehouse.events --move "events-0000=$peer" --approve --force --yes -o name)
    check 'the rebalancer completes a plan' call mesh shards rebalance watch "$plan"
    says 'its shard has moved' "ownerNodeId\": ?\"$peer" call mesh shards get lakehouse.events events-0000 --json
    check 'configuration is patched' call mesh config patch mesh --patch '{"packages": true}' --ticket CHG-1
    check 'the audit history is intact' call mesh audit verify
    check 'the members agree' call quorum hash
}

# for_one_platform TREE ARCHITECTURE; leaves the names of all files, those in jars too, in $work/entries.
for_one_platform() {
    local machine=X86-64
    [ "$2" = amd64 ] || machine=AArch64
    find "$1" -name '*.jar' -exec unzip -Z1 {} \; -o -print >"$work/entries"
    check 'no jar holds a native library' fails grep -E '^[^/].*\.so$|\.(dll|dylib|jnilib)$' "$work/entries"
    find "$1" -name '*.so' -exec readelf --file-header {} + | grep Machine: >"$work/machines"
    check "every native library is for $2" fails grep -v "$machine" "$work/machines"
}

# emulate TREE EMULATOR: wraps the tree's Java in the emulator, so that it need not be registered with the kernel.
emulate() {
    local program
    for program in "$1"/runtime/{bin/java,lib/jspawnhelper}; do
        mv "$program" "$program.real"
        printf '#!/bin/sh\nexec %s "%s" "$@"\n' "$2" "$program.real" >"$program"
        chmod +x "$program"
    done
}

# A clone of the last commit. It outlives the part that has made it, for those that build in it.
clone="$PWD/.ci/target/from git/meshkit-registry"
