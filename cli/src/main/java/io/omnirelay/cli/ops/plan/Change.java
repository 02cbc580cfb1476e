package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.Reference;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.cli.ops.plan.WriteRules.Kept;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The creation, update or removal of one record.
 *
 * @param file the record in the files; null for a removal
 * @param stored the record in the registry; null for a creation
 * @param desired what the record should become; null for a removal
 */
record Change(
        RecordAdapter kind,
        String name,
        @Nullable Supplier<Message> file,
        @Nullable Supplier<Message> stored,
        @Nullable Supplier<Message> desired,
        List<Kept> kept,
        WriteRules rules) {

    enum Phase {
        WRITE,
        /** Takes the record out of service, which must wait until the records that belong to it exist. */
        SET_STATE,
        REMOVE
    }

    /**
     * The requests of one phase of a change that are sent together.
     *
     * @param round the registry's place for the step in the order of the plan
     * @param from the first of the phase's requests; they are divided if one has to wait for another record
     * @param to the end of the requests, exclusive
     */
    record Step(Change change, Phase phase, int round, int from, int to) {
        Step(Change change, Phase phase) {
            this(change, phase, 0, 0, Integer.MAX_VALUE);
        }

        List<Message> requests() {
            return change.requests(phase).stream().limit(to).skip(from).toList();
        }

        /** Returns true if an earlier step has begun the change. */
        boolean isFollowUp() {
            return phase == Phase.SET_STATE || from > 0;
        }

        /** Steps are sent at the same time only with others of their group. */
        boolean isInGroupOf(Step other) {
            return change.kind == other.change.kind && phase == other.phase && round == other.round;
        }
    }

    Reference reference() {
        return new Reference(kind.kind(), name);
    }

    Outcome outcome() {
        return stored == null ? Outcome.CREATED : desired == null ? Outcome.REMOVED : Outcome.CHANGED;
    }

    Stream<Step> steps() {
        List<Phase> phases = desired == null
                ? List.of(Phase.REMOVE)
                : requests(Phase.SET_STATE).isEmpty() ? List.of(Phase.WRITE) : List.of(Phase.WRITE, Phase.SET_STATE);
        return phases.stream().map(phase -> new Step(this, phase));
    }

    private List<Message> requests(Phase phase) {
        if (desired == null) {
            return List.of(mark(kind.deleteRequest(kind.recordNamed(name))));
        }
        Message target = desired.get();
        if (stored == null) {
            // Most requests that create a record would silently overwrite one.
            return phase == Phase.WRITE
                    ? List.of(mark(Requests.withOptions(
                            kind.createRequest(target),
                            MutationOptions.newBuilder().setIfNoneMatch("*").build())))
                    : kind.stateChangesAfterCreation(target).stream()
                            .map(this::mark)
                            .toList();
        }
        Message current = kind.withoutServerFields(stored.get());
        Stream<Message> update = Stream.ofNullable(phase == Phase.WRITE ? kind.updateRequest(target, current) : null);
        List<Message> stateChanges =
                phase == Phase.WRITE ? kind.earlyStateChanges(target, current) : kind.lateStateChanges(target, current);
        return Stream.concat(
                        update.map(this::mark),
                        stateChanges.stream().map(request -> rules.mark(request, kind, name, !kind.isGradual(target))))
                .toList();
    }

    private Message mark(Message request) {
        return rules.mark(request, kind, name, false);
    }

    /** Returns the records that this one refers to after the change. */
    List<Reference> newReferences() {
        return desired == null ? List.of() : kind.references(desired.get());
    }

    List<Reference> oldReferences() {
        return stored == null ? List.of() : kind.references(stored.get());
    }

    private List<Difference> differences() {
        return desired == null
                ? List.of()
                : Difference.between(
                        stored == null ? kind.recordNamed(name) : kind.withoutServerFields(stored.get()),
                        desired.get());
    }

    ImportResult result(Outcome outcome) {
        return new ImportResult(
                kind,
                name,
                outcome,
                null,
                this::differences,
                kept,
                stored != null && desired != null && kind.isGradual(desired.get()));
    }

    ImportResult failed(ErrorDetail error) {
        String message = (desired == null ? "cannot prune it: " : "")
                + error.getMessage()
                + rules.overrides.adviceFor(error, kind, name);
        return ImportResult.failed(
                kind,
                name,
                ApprovalAdvice.addTo(error.toBuilder().setMessage(message).build(), requests(Phase.WRITE)));
    }
}
