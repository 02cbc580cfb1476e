package io.meshkit.jepsen.os;

/**
 * An operating system feature that fault injection may need. Faults whose capabilities are missing on a machine cannot
 * be run there.
 */
public enum Capability {
    NAMESPACES("namespaces", "own network, mount and process namespaces (root, or unprivileged user namespaces)"),
    VETH("veth", "virtual network links between them (ip, of iproute2)"),
    NFTABLES("nft", "dropping packets by source and destination (nft, of nftables)"),
    NUMGEN("numgen", "dropping packets at random (nft numgen)"),
    TBF("tbf", "limiting the bandwidth of a link (tc, of iproute2)"),
    TMPFS("tmpfs", "a file system in memory of a limited size"),
    LOOP("loop", "an ext4 image on a loop device, and shutting it down (root; mkfs.ext4, of e2fsprogs)"),
    FUSE("fuse", "a file whose content a process serves (/dev/fuse)"),
    FAKETIME("faketime", "a wall clock that can be set (libfaketime)");

    private final String id;
    private final String description;

    Capability(String id, String description) {
        this.id = id;
        this.description = description;
    }

    public String id() {
        return id;
    }

    public String description() {
        return description;
    }
}
