# shellcheck shell=bash disable=SC2154
# Containers of the image, without a daemon: skopeo reads it, umoci unpacks it, runc runs it.

need runc skopeo umoci
volume=/var/lib/meshkit-registry
image=docker-archive:$(echo "$packages"/*-"$arch.${image_format:-image}".tar)

runc() { command runc --root "$work/runc" "$@"; }

end_containers() {
    local id
    for id in $(runc list --quiet); do
        runc delete --force "$id"
    done
}

unpack_image() {
    skopeo --insecure-policy copy --quiet "$image" "oci:$work/oci:it"
    umoci unpack --image "$work/oci:it" "$work/bundle"
    mkdir "$work/runc"
    trap end_containers EXIT
    private_network
}

# container NAME HOST [ARGUMENT…]: runs one with a read-only root, and the directory $work/NAME as its volume.
container() {
    local bundle=$work/$1.bundle
    mkdir -p "$bundle"
    # Populates a new volume as Docker does.
    [ -d "$work/$1" ] || cp -a "$work/bundle/rootfs$volume" "$work/$1"
    jq --arg work "$work" --arg name "$1" --arg host "$2" --arg volume "$volume" --arg words "$(printf '%s\n' "${@:3}")" '
        .root = {path: "\($work)/bundle/rootfs", readonly: true} | .process.terminal = false | del(.process.rlimits)
        | .linux.cgroupsPath = ("meshkit\($work)-\($name)" | gsub("/"; "-"))
        | (.linux.namespaces[] | select(.type == "network")).path = "\($work)/network"
        | (.mounts[] | select(.destination == $volume)) += {type: "bind", source: "\($work)/\($name)", options: ["bind", "noexec"]}
        | .mounts += [{destination: "/tmp", type: "tmpfs", source: "tmpfs", options: ["noexec", "mode=1777"]}]
        | .process.env |= map(sub("=0.0.0.0$"; "=\($host)")) + ["OMNIRELAY_CONTEXT=\($volume)/registry"]
        | if $words != "" then .process.args |= .[:1] + ($words | split("\n")) else . end' "$work/bundle/config.json" >"$bundle/config.json"
    runc run --bundle "$bundle" "$1"
}

omnirelay() { container admin 0.0.0.0 "$@"; }

# Gives node $1 its files, as docs/operations/deploying.md does.
give_files() {
    cp -a "$work/bundle/rootfs$volume" "$work/node-$1"
    tar -C "$work/admin/registry" -c access.yaml tls/ca.pem tls/raft-ca.pem "node-$1" --transform "s/^node-$1/node/" | tar -xC "$work/node-$1"
}

start_node() { container "node-$1" "127.0.0.$1" >>"$work/node-$1/console.log" 2>&1 & }

healthy() { runc exec "node-$1" meshkit-health; }
