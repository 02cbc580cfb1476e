# shellcheck shell=bash disable=SC2034,SC2154
# Shared by .ci/checks/spring-cloud and .ci/checks/spring-migration. Source it after .ci/checks/outside.sh.

fixtures=.ci/checks/spring-cloud.d
declare -A pids

fail() { echo "not ok - $1" && exit 1; }
get() { curl -fsS -m 5 "http://127.0.0.1:$1$2" 2>/dev/null; }
answers() { [[ $(get "$1" "$2") == *"$3"* ]]; }
show() { for port in "${!pids[@]}"; do echo "$port: $(get "$port" / || echo "no answer")"; done; }
mesh() { ./omnirelay mesh "$@" --timeout 60s --context "$quorum" >>"$work/mesh.log" 2>&1; }

# run PORT ARGUMENT…
run() {
    local port=$1
    shift
    "$java" "${small_jvm[@]}" "$@" >>"$work/application-$port.log" 2>&1 &
    pids[$port]=$!
}

stop() {
    kill "${pids[$1]}" || true
    wait "${pids[$1]}" || true
    unset "pids[$1]"
}

# grant_as_in_the_guide NAME CALLS DIRECTORY: the command from "Get started" in docs/guides/spring.md.
grant_as_in_the_guide() {
    mesh access grant "$1" --as service --role "$1" --calls "$2" --config "$1,$1-*" --context-out "$work/$3"
}

denials() { ./omnirelay mesh audit list --outcome denied --no-headers --timeout 60s --context "$quorum"; }
has_denial_of() { [[ $(denials) == *"$1"* ]]; }

# A node records denials in batches. This causes one and waits for it, which shows that the earlier ones are recorded too.
await_denials() {
    local name=marker-$SECONDS
    grant_as_in_the_guide "$name" "$name" "$name"
    ! ./omnirelay mesh config get other --context "$work/$name" >/dev/null 2>&1 || fail "$name may read any document"
    eventually "the audit history is up to date" has_denial_of "$name"
}

check_no_denials() {
    local denied
    await_denials
    denied=$(denials)
    ! grep -v 'marker-[0-9]' <<<"$denied" || fail "the applications made the forbidden calls above"
    say "ok - the audit history has no denial of an application"
}

# copy_sample_for_other_registry BOOT NAME: Maven Central lacks Consul's starter and Eureka's server of later trains for Boot 3.
copy_sample_for_other_registry() {
    copy_spring_sample "$1" "$2"
    [ "$1" != 3 ] || sed -i 's|<spring-cloud.version>[^<]*|<spring-cloud.version>2025.0.1|' "$work/$2/pom.xml"
}
