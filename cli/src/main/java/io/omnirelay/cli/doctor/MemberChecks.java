package io.omnirelay.cli.doctor;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the status responses of the members for disk, lag, vote, version, Java, clock and certificate problems. The checks
 * are cheap, so both {@code omnirelay doctor} and {@code quorum status} run them.
 */
public final class MemberChecks {
    private static final long DISK_FREE_BYTES_MIN = 1L << 30;
    private static final long LAG_ENTRIES_MAX = 10_000;
    private static final Duration MEMBER_CLOCK_SKEW_MAX = Duration.ofSeconds(1);
    /** The offset between this machine's clock and the members' above which a warning is shown. */
    private static final Duration LOCAL_CLOCK_OFFSET_MAX = Duration.ofSeconds(30);

    private static final String TIME_SYNC_HINT = "Synchronize the clocks with a time service such as chrony.";

    private MemberChecks() {}

    /**
     * Runs all checks.
     *
     * @param members the members that responded
     */
    public static List<Finding> check(List<MemberFacts> members, Instant now) {
        List<Finding> findings = new ArrayList<>();
        if (members.isEmpty()) {
            return findings;
        }
        for (MemberFacts member : members) {
            findings.add(checkFreeSpace(member.node(), member.status()));
            findings.add(checkLag(member.node(), member.status(), members));
            findings.add(JavaChecks.checkMember(member.node(), member.status()));
        }
        findings.addAll(checkDiskHealth(members));
        findings.add(checkVoters(members));
        findings.add(checkVersions(members));
        findings.addAll(checkClocks(members));
        members.stream()
                .flatMap(member -> member.status().getClockWarningsList().stream())
                .distinct()
                .forEach(warning -> findings.add(DoctorCheck.CLOCK.warning("quorum", warning, "")));
        findings.addAll(CertificateChecks.checkMembers(members, now));
        return findings;
    }

    private static Finding checkFreeSpace(String node, GetQuorumStatusResponse status) {
        long freeBytes = status.getDiskFreeBytes();
        if (status.getDiskLow()) {
            return DoctorCheck.DISK_ROOM
                    .warning(
                            node,
                            "disk low, " + Quantity.formatBytes(freeBytes)
                                    + " free: writes that add data are refused while this member is" + " the leader",
                            "Free up disk space. Until then, if this member is the leader, run")
                    .withCommand("omnirelay quorum transfer-leadership");
        }
        String observation = Quantity.formatBytes(freeBytes) + " free";
        return freeBytes >= DISK_FREE_BYTES_MIN
                ? DoctorCheck.DISK_ROOM.ok(node, observation)
                : DoctorCheck.DISK_ROOM.warning(
                        node, "only " + observation + " on its disk", "Free up disk space, or enlarge the disk.");
    }

    /** Merges the disk problems that all members report, because the affected member itself may not respond. */
    private static List<Finding> checkDiskHealth(List<MemberFacts> members) {
        Map<String, Finding> findings = new TreeMap<>();
        for (MemberFacts member : members) {
            for (DiskProblem problem : member.status().getDiskProblemsList()) {
                String observation = "its disk (" + problem.getPath() + ") " + describe(problem.getKind());
                findings.putIfAbsent(
                        problem.getNode() + " " + problem.getKindValue(),
                        DoctorCheck.DISK_HEALTH.warning(
                                problem.getNode(),
                                observation + ": " + problem.getMessage(),
                                "See docs/operations/disks.md"));
            }
        }
        return findings.isEmpty()
                ? List.of(DoctorCheck.DISK_HEALTH.ok("quorum", "no member reports a slow, stalled or corrupted disk"))
                : List.copyOf(findings.values());
    }

    private static String describe(DiskProblem.Kind kind) {
        return switch (kind) {
            case SLOW -> "is slow";
            case STALLED -> "is stalled";
            case CORRUPTION -> "holds corrupted data (CORRUPTION)";
            case KIND_UNSPECIFIED, UNRECOGNIZED -> "has a problem";
        };
    }

    /** Checks replication lag. The members are not queried at the same instant, so a small lag is tolerated. */
    private static Finding checkLag(String node, GetQuorumStatusResponse status, List<MemberFacts> members) {
        long commitIndex = members.stream()
                .mapToLong(member -> member.status().getCommittedIndex())
                .max()
                .getAsLong();
        long lagEntries = commitIndex - status.getAppliedIndex();
        // "Trouble" is the member's own description of why it cannot serve normally.
        if (!status.getTrouble().isEmpty()) {
            return DoctorCheck.LAG.warning(node, status.getTrouble(), "");
        }
        return lagEntries <= LAG_ENTRIES_MAX
                ? DoctorCheck.LAG.ok(node, "up to date")
                : DoctorCheck.LAG
                        .warning(
                                node,
                                lagEntries + " log entries behind",
                                "The member should catch up automatically."
                                        + " If it does not, check the disk and network on its host")
                        .withCommand("omnirelay doctor");
    }

    private static Finding checkVoters(List<MemberFacts> members) {
        // Use the membership list of the most up-to-date member. A "listener" is a non-voter (etcd's learner).
        List<String> nonVoters = members.stream()
                .max((one, other) -> Long.compare(
                        one.status().getCommittedIndex(), other.status().getCommittedIndex()))
                .stream()
                .flatMap(member -> member.status().getMembersList().stream())
                .filter(member -> member.getMembership().equals("listener"))
                .map(QuorumMember::getNode)
                .toList();
        return nonVoters.isEmpty()
                ? DoctorCheck.VOTE.ok("quorum", "every member has a vote")
                : DoctorCheck.VOTE
                        .warning(
                                String.join(", ", nonVoters),
                                "not a voting member",
                                "The member is joining or being repaired, or its removal was"
                                        + " interrupted. For the next step, run")
                        .withCommand("omnirelay quorum members list");
    }

    private static Finding checkVersions(List<MemberFacts> members) {
        Map<String, List<String>> nodesByVersion = members.stream()
                .collect(Collectors.groupingBy(
                        member -> member.status().getVersion(),
                        TreeMap::new,
                        Collectors.mapping(MemberFacts::node, Collectors.toList())));
        if (nodesByVersion.size() == 1) {
            GetQuorumStatusResponse firstStatus = members.get(0).status();
            boolean canFinalize = firstStatus.getFeatureLevelMax() > firstStatus.getFeatureLevel();
            return DoctorCheck.VERSION.ok(
                    "quorum",
                    nodesByVersion.keySet().iterator().next() + ", feature level " + firstStatus.getFeatureLevel()
                            + (canFinalize ? "; once no rollback is needed: omnirelay quorum upgrade finalize" : ""));
        }
        String observation = nodesByVersion.entrySet().stream()
                .map(version -> version.getKey() + " on " + String.join(", ", version.getValue()))
                .collect(Collectors.joining("; "));
        return DoctorCheck.VERSION.warning(
                "quorum",
                "the members run different versions: " + observation,
                members.getFirst().status().getFeatureLevel() < FeatureLevel.OLDEST_SERVED
                        ? "Stop the remaining members, and start them with the new version."
                        : "Upgrade the remaining members, one at a time.");
    }

    private static List<Finding> checkClocks(List<MemberFacts> members) {
        List<Finding> findings = new ArrayList<>();
        Duration largestSkew = Duration.ZERO;
        String skewDescription = "";
        @Nullable Duration localOffset = null;
        for (MemberFacts member : members) {
            if (member.clock() == null) {
                findings.add(DoctorCheck.CLOCK.unknown(member.node(), "its version does not report its time"));
                continue;
            }
            // A lower bound on the offset between this machine's clock and the member's.
            Duration offset = member.clock().minAbsoluteOffset();
            localOffset = localOffset == null || offset.compareTo(localOffset) < 0 ? offset : localOffset;
            for (MemberFacts other : members) {
                Duration skew =
                        other.clock() == null ? Duration.ZERO : member.clock().aheadOf(other.clock());
                if (skew.compareTo(largestSkew) > 0) {
                    largestSkew = skew;
                    skewDescription =
                            member.node() + " is " + Quantity.formatDuration(skew) + " ahead of " + other.node();
                }
            }
        }
        if (localOffset == null) {
            return findings;
        }
        findings.add(
                largestSkew.compareTo(MEMBER_CLOCK_SKEW_MAX) > 0
                        ? DoctorCheck.CLOCK.warning("quorum", "the clocks differ: " + skewDescription, TIME_SYNC_HINT)
                        : DoctorCheck.CLOCK.ok("quorum", "the members' clocks agree"));
        if (localOffset.compareTo(LOCAL_CLOCK_OFFSET_MAX) > 0) {
            findings.add(DoctorCheck.CLOCK.warning(
                    "this machine",
                    "its clock is " + Quantity.formatDuration(localOffset) + " off from the members' clocks",
                    TIME_SYNC_HINT));
        }
        return findings;
    }
}
