package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Authority;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.meshkit.v1.MemberAuthorities;
import io.meshkit.v1.RecordAuthoritiesRequest;
import io.omnirelay.pki.Fingerprints;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and updates the replicated list of the quorum's certificate authorities (CAs). The list shows which generations
 * of each CA are trusted, issuing or retired, so that the progress of a CA rotation does not depend on any one member's
 * files. Thread-safe.
 */
record AuthorityRecorder(Replica replica) {
    private static final String PRINCIPAL = "meshkit:authorities";
    private static final long PROPOSE_MS = 5_000;

    List<AuthorityRecord> recordedCas() {
        return replica.read(RecordedAuthorities::read);
    }

    /**
     * Merges this member's CA report into the replicated list. Does nothing on a follower, or if no CA has ever been
     * rotated (all are at generation 1).
     *
     * @throws RegistryException if the entry is not committed
     */
    void record(MemberAuthorities localReport) {
        if (!replica.isLeader()) {
            return;
        }
        List<AuthorityRecord> recordedCas = recordedCas();
        List<AuthorityRecord> merged = RecordedAuthorities.merge(recordedCas, toRecords(localReport));
        if (merged.equals(recordedCas) || merged.stream().allMatch(ca -> ca.getGeneration() == 1)) {
            return;
        }
        RecordAuthoritiesRequest request =
                RecordAuthoritiesRequest.newBuilder().addAllAuthorities(merged).build();
        Waits.awaitAccepted(
                replica.propose(
                        Commands.withRequestId(
                                Commands.wrapAsSystem(request, PRINCIPAL), RequestIds.next("authorities")),
                        PROPOSE_MS),
                Deadline.inMs(PROPOSE_MS));
    }

    /** Converts a member's report to records. Generations older than all that the member has count as retired. */
    static List<AuthorityRecord> toRecords(MemberAuthorities report) {
        List<AuthorityRecord> records = new ArrayList<>();
        for (CaKind kind : CaKind.values()) {
            // Generation 0 marks a CA that the operator supplied, which is not recorded.
            List<Authority> managedCas =
                    kind.casIn(report).filter(ca -> ca.getGeneration() > 0).toList();
            int oldestGeneration =
                    managedCas.stream().mapToInt(Authority::getGeneration).min().orElse(1);
            if (oldestGeneration > 1) {
                records.add(RecordedAuthorities.retirementMarker(kind.proto, oldestGeneration));
            }
            for (Authority ca : managedCas) {
                records.add(AuthorityRecord.newBuilder()
                        .setKind(kind.proto)
                        .setGeneration(ca.getGeneration())
                        .setState(ca.getIssues() ? State.STATE_ISSUING : State.STATE_TRUSTED)
                        .setSha256(Fingerprints.sha256(List.of(LocalAuthorities.parse(ca.getCertificate()))))
                        .setCertificate(ca.getCertificate())
                        .build());
            }
        }
        return records;
    }
}
