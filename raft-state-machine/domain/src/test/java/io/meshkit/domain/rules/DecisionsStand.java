package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreRequest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Rule 6: a file does not undo a later decision of an operator, unless an override names that record. */
final class DecisionsStand implements Invariant {
    private final World world;

    /** The last change of each record, if it did not come from a file. */
    private final Map<String, Step.Change> decisions = new TreeMap<>();

    /** The records whose last change was a restore. Only that counts against a named set. */
    private final Set<String> restored = new TreeSet<>();

    /** The records whose present state is in the audit history, as they were when the running restore began. */
    private final Map<String, RegistryRecord> audited = new TreeMap<>();

    DecisionsStand(World world) {
        this.world = world;
    }

    /** Returns the request with which a file writes the record, for some kinds. */
    static Optional<Message> writeOf(RegistryRecord record) {
        return Optional.ofNullable(
                switch (record.getRecordCase()) {
                    case CONFIG ->
                        PutConfigRequest.newBuilder()
                                .setName(record.getConfig().getName())
                                .setDocument(EncodedDocuments.toParsedForm(record)
                                        .getConfig()
                                        .getDocument())
                                .build();
                    case BINDING ->
                        GrantAccessRequest.newBuilder()
                                .setBinding(record.getBinding())
                                .setForce(true)
                                .build();
                    case SERVICE ->
                        PutServiceRequest.newBuilder()
                                .setService(record.getService())
                                .build();
                    case ACTION_POLICY ->
                        PutActionPolicyRequest.newBuilder()
                                .setActionPolicy(record.getActionPolicy())
                                .build();
                    default -> null;
                });
    }

    @Override
    public void check(Step step) {
        if (step.isApplied() && step.request() instanceof PromoteRegionRequest) {
            // A backfill leaves another history.
            decisions.clear();
            audited.clear();
            return;
        }
        if (step.isApplied() && step.request() instanceof RestoreRequest restore) {
            decisions.clear();
            if (restore.hasFinish()) {
                noteRestore(step);
            }
            return;
        }
        FileMode mode = step.options().getFileMode();
        boolean isFromFile = mode != FileMode.FILE_MODE_UNSPECIFIED;
        for (Step.Change change : step.changes()) {
            String key = step.region() + " " + change.key();
            audited.put(key, change.after());
            Step.Change decision = isFromFile ? decisions.remove(key) : decisions.put(key, change);
            boolean isRestored = restored.remove(key);
            if (!isFromFile || step.options().getUndoDecision() || decision == null) {
                continue;
            }
            if (change.isRemoval() && isRestored && decision.isCreation()) {
                world.report("6: a file removes a record that a restore has brought back");
            } else if (!change.isRemoval()
                    && (isRestored || mode != FileMode.FILE_MODE_SET)
                    && undoes(change, decision)) {
                world.report("6: a file undoes " + (decision.isRemoval() ? "a deletion" : "a change"));
            }
        }
    }

    /** A restore is a decision about every record that it changes, removes or brings back. */
    private void noteRestore(Step finish) {
        String prefix = finish.region() + " ";
        audited.forEach((key, before) -> {
            if (key.startsWith(prefix)) {
                String name = key.substring(prefix.length());
                RegistryRecord after = finish.after().getOrDefault(name, RegistryRecord.getDefaultInstance());
                if (!before.equals(after)) {
                    decisions.put(key, new Step.Change(name, before, after));
                    restored.add(key);
                }
            }
        });
        audited.clear();
    }

    private static boolean undoes(Step.Change change, Step.Change decision) {
        return decision.isRemoval()
                ? change.isCreation()
                : decision.isUpdate()
                        && !contentOf(decision.before()).equals(contentOf(decision.after()))
                        && contentOf(change.after()).equals(contentOf(decision.before()));
    }

    private static Object contentOf(RegistryRecord record) {
        Message message = RecordKinds.unwrap(record);
        return record.hasConfig()
                ? record.getConfig().getDocument()
                : message.toBuilder()
                        .clearField(message.getDescriptorForType().findFieldByName("meta"))
                        .build();
    }
}
