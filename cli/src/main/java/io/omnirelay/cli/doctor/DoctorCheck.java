package io.omnirelay.cli.doctor;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The health checks of {@code omnirelay doctor}, each with the sentence that tells the user why it matters, and factory
 * methods for their findings. The names appear in the JSON output, so they must stay stable.
 */
public enum DoctorCheck {
    MAJORITY("Without a majority of the members, nothing can be changed or read."),
    MEMBER("Each member that is down reduces the number of further failures that the quorum survives."),
    ADDRESSES("Members, clients and other regions cannot reach the quorum through outdated addresses."),
    VOTE("A non-voting member does not count towards the majority."),
    LAG("A lagging member responds slowly and cannot become the leader."),
    VERSION("Members should run different versions only during an upgrade."),
    REPLICATION("Only a region that follows the primary can take over from it."),
    FAILOVER("A cluster whose failover mode is automatic is expected to fail over without an operator."),
    EXPIRY("When many leases lapse at once, the registry delays their expiry, so dead peers may get calls."),
    SHARDS("The work of a shard is done only while a worker holds it."),
    RESTORE("Until a restore has finished, the registry refuses all other calls."),
    ACCESS("The registry needs at least one administrator with a valid credential."),
    ISOLATION("A limited credential must not get the traffic, the shards or the locks of other teams."),
    CAPACITY("When a kind of record or a principal has reached its limit, writes are refused."),
    LEFT_PEERS("Peers that have left count towards the limit on peers until they are removed."),
    CLOCK("Certificates, tokens and the times in the audit history depend on the members' clocks."),
    CLOCK_SYNC("A clock that is not synchronized drifts away from the others."),
    CERTIFICATE("Clients and members reject a certificate that has expired."),
    TLS("Clients and members cannot connect to a node whose certificate fails the TLS handshake."),
    AUTHORITY("When a CA expires, every certificate that it has signed is rejected."),
    ISSUER("Without a CA key, no member or workload can join or renew its certificate."),
    DISK_ROOM("A member whose disk is full accepts no changes."),
    DISK_FILES("Without free inodes, no file can be created, even if there is free space."),
    DISK_SPEED("Each change waits until a majority has it on disk."),
    DISK_HEALTH("A member whose disk is slow, stalled or corrupted does not help when another member fails."),
    FILE_SYSTEM("Acknowledged writes must survive a power failure."),
    JAVA("A defect in the Java runtime can let a malformed request corrupt the memory of a process."),
    MEMORY("A node that runs out of memory exits, or is killed by the system."),
    SWAP("Swapping pauses a node, and a long pause of the leader causes an election."),
    OPEN_FILES("Each connection and each database file uses a file descriptor."),
    PORTS("A node cannot start while another program is using its ports."),
    UDP("Without UDP there is no HTTP/3; each client falls back to HTTP/2 after a delay."),
    SOCKET_BUFFERS("HTTP/3 loses packets in bursts if its socket buffers are small, which slows down large responses."),
    SETTINGS("A node starts only with a valid configuration, and some values are dangerous.");

    private final String rationale;

    DoctorCheck(String rationale) {
        this.rationale = rationale;
    }

    public String rationale() {
        return rationale;
    }

    /** Returns the name used in text and JSON output, such as {@code disk-room}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Runs a check of the quorum. One that fails to run needs attention, unless the credential is not meant to run it. */
    public List<Finding> run(Supplier<List<Finding>> results) {
        try {
            return results.get();
        } catch (RegistryException e) {
            return List.of(
                    e.code() == ErrorCode.FORBIDDEN
                            ? unknown("quorum", e.detail().getMessage())
                            : warning(
                                    "quorum",
                                    "the check could not run: " + e.detail().getMessage(),
                                    "Run this command again. If the quorum is busy, increase --timeout."));
        }
    }

    /**
     * Returns a finding for a check that passed ({@code WELL} means OK).
     *
     * @param subject what was checked, such as a node or a file
     */
    public Finding ok(String subject, String observation) {
        return new Finding(this, subject, Finding.Result.WELL, observation, "", "");
    }

    /**
     * Returns a warning.
     *
     * @param help advice on how to fix it; {@link Finding#withCommand} adds a command or setting
     */
    public Finding warning(String subject, String observation, String help) {
        return new Finding(this, subject, Finding.Result.WARNING, observation, help, "");
    }

    /**
     * Returns a finding for a check that is not possible here, or with this credential.
     *
     * @param reason why not, in one line
     */
    public Finding unknown(String subject, String reason) {
        return new Finding(this, subject, Finding.Result.UNKNOWN, reason, "", "");
    }
}
