# shellcheck shell=bash
# Starts etcd, kube-apiserver and kube-controller-manager on loopback, and points kubectl and Helm at them.

work=$(mktemp -d)
pids=()

clean_up() {
    local status=$?
    [ "$status" -eq 0 ] || tail -n 5 "$work"/*.log || true
    { kill -9 "${pids[@]}" || true; wait; } 2>/dev/null
    rm -rf "$work"
}
trap clean_up EXIT

die() {
    printf 'not ok - %s\n' "$1" >&2
    exit 1
}

# await EXPECTED COMMAND…: repeats the command until it prints what is expected.
await() {
    local deadline=$((SECONDS + 180)) actual
    until actual=$("${@:2}" 2>&1) && [ "$actual" = "$1" ]; do
        kill -0 "${pids[0]}" && [ "$SECONDS" -lt "$deadline" ] || die "${*:2}: expected \"$1\", but got \"$actual\""
        sleep 0.3
    done
}

start() {
    "$@" >"$work/$1.log" 2>&1 &
    pids+=($!)
}

# start_controllers GATE: starts them with the feature gate MaxUnavailableStatefulSet set to true or false.
start_controllers() {
    start kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
        --controllers statefulset,disruption,endpointslice,serviceaccount --feature-gates "MaxUnavailableStatefulSet=$1"
}

stop_controllers() {
    kill "${pids[-1]}"
    wait "${pids[-1]}" || true
    unset 'pids[-1]'
}

start_api_server() {
    local port=${KUBERNETES_BASE_PORT:-26700} token
    local etcd=http://127.0.0.1:$((port + 1))
    unset "${!HELM_@}"
    export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >"$work/tokens.csv"
    openssl genrsa -out "$work/accounts.key" 2048 2>/dev/null
    install -m 600 /dev/stdin "$KUBECONFIG" <<EOF
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://127.0.0.1:$port", certificate-authority: "$work/apiserver.crt"}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
EOF
    start etcd --data-dir "$work/etcd" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
        --listen-peer-urls "http://127.0.0.1:$((port + 2))"
    start kube-apiserver --etcd-servers "$etcd" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$port" \
        --endpoint-reconciler-type none --cert-dir "$work" --token-auth-file "$work/tokens.csv" --authorization-mode RBAC \
        --service-cluster-ip-range 198.51.100.0/24 --service-account-issuer test \
        --service-account-key-file "$work/accounts.key" --service-account-signing-key-file "$work/accounts.key"
    await ok kubectl get --raw /readyz
}
