package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.server.quorum.members.IssuerGuard;
import io.meshkit.v1.MemberAuthorities;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Guards membership changes against losing a CA's signing key. It rejects the removal of the last running member that
 * can issue workload or member certificates, and makes a newly added member fetch the keys at once.
 */
public record LastIssuerGuard(Authorities authorities) implements IssuerGuard {

    @Override
    public void onMemberAdded(NodeId member) {
        authorities.synchronizeMember(member);
    }

    @Override
    public void requireAnotherIssuer(NodeId leavingMember) {
        if (keysLostWithout(leavingMember, authorities.reports(Authorities.ReportMode.CURRENT))
                .isEmpty()) {
            return;
        }
        List<CaKind> lostKeys =
                keysLostWithout(leavingMember, authorities.reports(Authorities.ReportMode.SYNCHRONIZE_FIRST));
        if (!lostKeys.isEmpty()) {
            throw RegistryException.precondition(
                    "without " + leavingMember
                            + ", no running member could issue or renew certificates: none has the key of the "
                            + lostKeys.stream().map(kind -> kind.displayName).collect(Collectors.joining(" or the "))
                            + ". See omnirelay quorum ca status, or repeat with --force",
                    "Start another member that has the key, or give the key to a running one. If the key is lost, use"
                            + " --force, then replace the CA: omnirelay quorum ca rotate CA");
        }
    }

    private List<CaKind> keysLostWithout(NodeId leavingMember, List<MemberAuthorities> reports) {
        Map<Boolean, List<MemberAuthorities>> byLeaving = reports.stream()
                .collect(Collectors.partitioningBy(report -> report.getNode().equals(leavingMember.value())));
        List<MemberAuthorities> remainingReports = byLeaving.getOrDefault(false, List.of());
        List<MemberAuthorities> leavingReports = byLeaving.getOrDefault(true, List.of());

        // A key is lost if only the leaving member has it. If that member is unreachable, assume that it has the key of
        // every CA that the others trust.
        return CaKind.ISSUING.stream()
                .filter(kind -> remainingReports.stream()
                        .allMatch(report -> kind.issuerOf(report).isEmpty()))
                .filter(kind -> leavingReports.stream()
                        .anyMatch(report -> isUnreachable(report)
                                ? remainingReports.stream()
                                        .flatMap(kind::casIn)
                                        .findAny()
                                        .isPresent()
                                : kind.issuerOf(report).isPresent()))
                .toList();
    }

    private static boolean isUnreachable(MemberAuthorities report) {
        return !report.getError().isEmpty();
    }
}
