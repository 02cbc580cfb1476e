package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.UpdateClusterRequest;
import io.meshkit.v1.UpdatePeerRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Rule 5: a write changes only what it names, and fails if the record has changed since the read from which it derives.
 * Rule 7: a call that reports success has had its whole effect, and a refused one has had none.
 */
final class WritesAreExact implements Invariant {
    private final World world;

    WritesAreExact(World world) {
        this.world = world;
    }

    @Override
    public void check(Step step) {
        if (!step.isApplied()) {
            if (step.changes().stream()
                    .anyMatch(change ->
                            step.answer().isRejected() || !change.kind().equals("approval"))) {
                world.report("7: a " + step.rpc() + " that was not applied has changed a record");
            }
            checkRetry(step);
            return;
        }
        for (Step.Change change : step.changes()) {
            if (change.isUpdate()) {
                checkUpdate(step, change);
            }
        }
        checkResponse(step);
        if (step.request() instanceof ApproveMutationRequest) {
            checkVoteCounts(step);
        }
    }

    /** A caller must not have to drop its precondition to use a request id. */
    private void checkRetry(Step step) {
        if (step.answer().isRejected() && step.answer().error().getField().equals("options.requestId")) {
            world.report("5: a retry cannot carry the precondition of its read");
        }
    }

    private void checkUpdate(Step step, Step.Change change) {
        String ifMatch = step.options().getIfMatch();
        if (!ifMatch.isEmpty() && !ifMatch.equals(Etags.etagOf(RecordKinds.meta(change.before())))) {
            world.report("5: a write with a stale etag has succeeded");
        }
        if (step.request() instanceof AbortConfigReleaseRequest abort
                && abort.getRevision() != 0
                && change.before().hasConfig()
                && abort.getRevision()
                        != change.before()
                                .getConfig()
                                .getRelease()
                                .getCandidate()
                                .getModRevision()) {
            world.report("5: an abort ends another release than the one that it names");
        }
        List<String> named = switch (step.request()) {
            case UpdatePeerRequest update -> update.getUpdateMask().getPathsList();
            case UpdateClusterRequest update ->
                Stream.concat(update.getUpdateMask().getPathsList().stream(), Stream.of("change_kind"))
                        .toList();
            case LabelPeerRequest _ -> List.of();
            case PatchConfigRequest _ -> List.of("document", "release");
            // A binding without an id names no record.
            case GrantAccessRequest grant when grant.getBinding().getId().isEmpty() -> List.of();
            default -> null;
        };
        Message before = RecordKinds.unwrap(change.before());
        Message after = RecordKinds.unwrap(change.after());
        if (named != null
                && (before.getDescriptorForType().getFields().stream()
                                .filter(field -> !field.getName().equals("meta") && !named.contains(field.getName()))
                                .anyMatch(field -> !before.getField(field).equals(after.getField(field)))
                        || (!named.contains("meta.labels")
                                && !RecordKinds.labels(change.after())
                                        .keySet()
                                        .containsAll(RecordKinds.labels(change.before())
                                                .keySet())))) {
            world.report("5: " + step.rpc() + " changes what it does not name");
        }
    }

    /** The record in a response is the stored one, or it is gone. */
    private void checkResponse(Step step) {
        String kind = RandomRequests.kindOf(step.request());
        if (kind.isEmpty()
                || step.request() instanceof EndAccessRequest
                || step.answer().result().getEtag().isEmpty()) {
            return;
        }
        Message record = step.answer().record(kind);
        RegistryRecord stored = step.after().get(kind + "/" + RecordKinds.nameOf(record));
        if (stored == null || !RecordKinds.unwrap(stored).equals(record)) {
            world.report("7: " + step.rpc() + " reports a record that is not stored");
        }
    }

    private void checkVoteCounts(Step step) {
        Approval approval = step.answer().record("approval");
        List<ActionPolicy> policies = approval.getPoliciesList().stream()
                .map(id -> step.before().get("action_policy/" + id))
                .filter(Objects::nonNull)
                .map(RegistryRecord::getActionPolicy)
                .toList();
        List<String> names = new ArrayList<>(AccessResolver.groups(world.mesh.store(step.region()), step.caller()));
        names.add(step.caller().principal());
        if (step.answer().result().getChanged()
                && !policies.isEmpty()
                && policies.stream()
                        .allMatch(policy -> policy.getApproversCount() > 0
                                && Collections.disjoint(policy.getApproversList(), names))) {
            world.report("7: a vote is accepted, but does not count");
        }
    }
}
