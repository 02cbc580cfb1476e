package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks authorization while one command is decided. It checks each staged change against the caller's permissions and
 * remembers the first failure. It also collects the action policies that apply to the changes, which may require a
 * reason, a change ticket or an approval.
 *
 * <p>A failure is either a change that the caller may not make, or a denial that is reported separately, such as a
 * forbidden reference to another record. An operation is the command's request, or one step of a transaction.
 * {@link CommandContext} owns the instance. Not thread-safe.
 */
final class CommandChecks {
    private final Message command;
    private final Authority authority;
    private final Policies policies;
    private final StateCounters counters;
    private final RegionContext region;
    private final TreeSet<String> matchedPolicies = new TreeSet<>();
    private final TreeMap<byte[], RecordVersion> bases = new TreeMap<>(Arrays::compareUnsigned);

    /** The command, or the current operation of a transaction or batch. */
    private Message operation;

    private boolean checksSuspended;
    private boolean isTrial;
    private @Nullable ErrorDetail firstForbiddenChange;
    private @Nullable ErrorDetail firstDenial;

    CommandChecks(
            Message command, Authority authority, Policies policies, StateCounters counters, RegionContext region) {
        this.command = command;
        this.operation = command;
        this.authority = authority;
        this.policies = policies;
        this.counters = counters;
        this.region = region;
    }

    /**
     * Begins an operation on one record, and returns an error unless the caller may use it on the record's current
     * state. The new state is checked when it is staged ({@link #checkChange}).
     *
     * @param record null if no record has that name
     */
    <T extends Message> @Nullable ErrorDetail beginOperation(
            Message nextOperation, RecordRef<T> ref, @Nullable T record) {
        operation = nextOperation;
        return checkAccess(ref, record);
    }

    /** Begins an operation that creates a record, which is checked when it is staged. */
    @Nullable
    ErrorDetail beginOperation(Message nextOperation) {
        operation = nextOperation;
        return authority.checkAccess(nextOperation, counters.timeMs);
    }

    /** Returns an error unless the caller may use the current operation on the record. */
    <T extends Message> @Nullable ErrorDetail checkAccess(RecordRef<T> ref, @Nullable T record) {
        // Records the access, because only the primary region may serve commands on replicated records.
        region.touch(ref);
        return checkAccess(operation, ref, record);
    }

    /** Returns an error unless the caller may use the given operation on the record. */
    <T extends Message> @Nullable ErrorDetail checkAccess(Message request, RecordRef<T> ref, @Nullable T record) {
        ErrorDetail error = authority.checkAccess(request, ref, record, counters.timeMs);
        if (error == null && isTrial && record == null && ref.kind().hasPeerRole()) {
            // A caller that is limited to some peer roles may learn that a peer does not exist. But it may see another
            // principal's request about that peer only if it has access to all peers.
            recordDenial(authority.checkAccessToAllRecords(request, counters.timeMs));
        }
        return error == null
                        && ref.kind().isSystemRecord(ref.name())
                        && counters.featureLevel >= FeatureLevel.STRICT_ACCESS
                ? authority.checkAccessToSystemRecord(request, ref, record, counters.timeMs)
                : error;
    }

    /** Marks the command as a dry run of another principal's mutation, for example one that awaits approval. */
    void beginTrial() {
        isTrial = true;
    }

    /** Records a permission error that is not about a staged change. Only the first is kept; null has no effect. */
    void recordDenial(@Nullable ErrorDetail error) {
        firstDenial = firstDenial == null ? error : firstDenial;
    }

    /** Returns the first error that was passed to {@link #recordDenial}, or null. */
    @Nullable
    ErrorDetail firstDenial() {
        return firstDenial;
    }

    /** Authorizes a staged change to a record, and collects the action policies that apply to it. */
    <T extends Message> void checkChange(RecordRef<T> ref, @Nullable T before, @Nullable T after) {
        if (!checksSuspended) {
            authorize(ref, before);
            authorize(ref, after);
            if (policies != Policies.NONE) {
                collectPolicies(ref, before, after);
            }
        }
    }

    /**
     * Notes the version from which the command's change of a record starts.
     *
     * @param record null if it does not exist
     */
    <T extends Message> void addBase(RecordRef<T> ref, @Nullable T record) {
        if (collectsBases()) {
            bases.putIfAbsent(ref.key(), ref.versionOf(record));
        }
    }

    boolean collectsBases() {
        return policies != Policies.NONE && counters.featureLevel >= FeatureLevel.POLICY_EFFECTS;
    }

    List<RecordVersion> bases() {
        return List.copyOf(bases.values());
    }

    /** Runs code whose changes are not checked. */
    void runUnchecked(Runnable changes) {
        boolean wereSuspended = checksSuspended;
        checksSuspended = true;
        changes.run();
        checksSuspended = wereSuspended;
    }

    /** Adds the policies that apply to this RPC on the subject. */
    void collectPolicies(String rpcName, Policies.Subject subject) {
        collectPolicies(rpcName, subject, null, null);
    }

    private void collectPolicies(
            String rpcName, Policies.Subject subject, @Nullable Message before, @Nullable Message after) {
        policies.collectMatching(rpcName, Requests.rpcName(command), subject, matchedPolicies);
        if (counters.featureLevel >= FeatureLevel.POLICY_EFFECTS) {
            policies.collectByEffect(rpcName, before, after, subject, matchedPolicies);
        }
    }

    /** Returns the first permission error among the staged changes, or null. */
    @Nullable
    ErrorDetail firstForbiddenChange() {
        return firstForbiddenChange;
    }

    /** Returns the ids of the policies that apply to the changes so far. */
    SortedSet<String> matchedPolicies() {
        return matchedPolicies;
    }

    boolean isAdministrator() {
        return authority.isAdministrator(operation, counters.timeMs);
    }

    Authority authority() {
        return authority;
    }

    Policies policies() {
        return policies;
    }

    private <T extends Message> void authorize(RecordRef<T> ref, @Nullable T record) {
        if (record != null && firstForbiddenChange == null) {
            firstForbiddenChange = checkAccess(ref, record);
        }
    }

    private <T extends Message> void collectPolicies(RecordRef<T> ref, @Nullable T before, @Nullable T after) {
        RecordKind<T> kind = ref.kind();
        for (T record : Stream.of(before, after).filter(Objects::nonNull).toList()) {
            Policies.Subject subject = new Policies.Subject(
                    kind.namespace(ref.name()), kind.cluster(record), kind.hasDocumentName() ? ref.name() : "");
            collectPolicies(Requests.rpcName(operation), subject, before, after);
        }
        // Handlers also remove expired records in passing, which is no part of what an approver sees.
        if (before != null && after != null) {
            addBase(ref, before);
        }
    }
}
