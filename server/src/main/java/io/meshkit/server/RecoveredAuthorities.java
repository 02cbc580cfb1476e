package io.meshkit.server;

import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.meshkit.v1.RecoveryTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Determines the current and the retired CAs of a recovered quorum, from everything that is known about them. */
final class RecoveredAuthorities {
    /** The reason with which every release has audited the steps of a rotation. */
    private static final Pattern STEP = Pattern.compile("CA rotation: (trust|issue with|retire the predecessors of)"
            + " CN=MeshKit (client|workload|member|Raft) CA \\S+ ([1-9][0-9]{0,5}), SHA-256 ([0-9a-f]{64})");

    private RecoveredAuthorities() {}

    static List<AuthorityRecord> of(StoreView view, RecoveryTask task) {
        List<AuthorityRecord> recorded =
                RecordedAuthorities.merge(RecordedAuthorities.of(view), task.getRecordedAuthoritiesList());
        return RecordedAuthorities.extend(
                RecordedAuthorities.merge(recorded, audited(view)), task.getFoundAuthoritiesList());
    }

    /** Earlier releases have recorded their rotations only in the audit history. */
    private static List<AuthorityRecord> audited(StoreView view) {
        List<AuthorityRecord> records = new ArrayList<>();
        Journal.scan(view, 0, Long.MAX_VALUE, entry -> {
            Matcher step = STEP.matcher(entry.getReason());
            // Clients choose the reasons of their own entries, but cannot make one with this verb.
            if (entry.getVerb().equals("NoteReload") && step.lookingAt()) {
                AuthorityKind kind =
                        AuthorityKind.valueOf("AUTHORITY_KIND_" + step.group(2).toUpperCase(Locale.ROOT));
                int generation = Integer.parseInt(step.group(3));
                records.add(AuthorityRecord.newBuilder()
                        .setKind(kind)
                        .setGeneration(generation)
                        .setState(step.group(1).equals("issue with") ? State.STATE_ISSUING : State.STATE_TRUSTED)
                        .setSha256(step.group(4))
                        .build());
                if (step.group(1).startsWith("retire")) {
                    records.add(RecordedAuthorities.retiredBefore(kind, generation));
                }
            }
            return true;
        });
        return records;
    }
}
