package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.ReplicateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one log entry in order; each sees the changes of the ones before.
 *
 * <p>Only this class assigns revisions. A rejected command leaves only its dedupe row; one that changes no record
 * creates no revision. Thread: one.
 */
public final class EntryApplier {
    private final DomainLimits limits;
    private final Guard guard;
    private final Gate gate;
    private final PolicySource policies;
    private final DocumentRules rules;
    private final Overlay overlay;
    private StateCounters counters;
    private final long term;
    private final long index;
    private final List<AuditEntry> entries = new ArrayList<>();
    private final List<Integer> entryBytes = new ArrayList<>();
    private final Journal journal = new Journal();
    private int commands;
    private boolean replaced;

    /** Can refuse a command before it is decided, whatever its RPC. */
    @FunctionalInterface
    public interface Guard {
        /** Why the state refuses a command with these options, or null. */
        @Nullable
        ErrorDetail refuses(StoreView view, MutationOptions options);
    }

    /** Determines the rights of a command's caller. */
    @FunctionalInterface
    public interface Gate {
        /** @param accessRevision of the last change that governs access; 0 if there was none */
        Authority of(StoreView view, long accessRevision, Caller caller);
    }

    /** Determines which policies apply to a command, beyond its caller's rights. */
    @FunctionalInterface
    public interface PolicySource {
        /** @param policyRevision of the last change of a policy; 0 if there was none */
        Policies of(StoreView view, long policyRevision, Caller caller);
    }

    /**
     * @param leaderTimeMs the leader's clock before the append; log time is this, or the last log time if the clock
     *                     went back (ADR-0004)
     */
    public EntryApplier(
            StoreView view,
            DomainLimits limits,
            Guard guard,
            Gate gate,
            PolicySource policies,
            DocumentRules rules,
            long leaderTimeMs,
            long term,
            long index) {
        this.limits = limits;
        this.guard = guard;
        this.gate = gate;
        this.policies = policies;
        this.rules = rules;
        this.overlay = new Overlay(view);
        this.counters = StateCounters.read(view);
        this.counters.timeMs = Math.max(leaderTimeMs, counters.timeMs);
        this.term = term;
        this.index = index;
    }

    /**
     * One command, decoded.
     *
     * @param givenHash hash of the payload; empty if the command came without one
     */
    public record Request<Q extends Message>(
            CommandHandler<Q> handler,
            Q operation,
            int tag,
            ByteString givenHash,
            Caller caller,
            Optional<ErrorDetail> invalid) {
        ByteString payloadHash() {
            return givenHash.isEmpty() ? Dedupe.payloadHash(handler, tag, operation) : givenHash;
        }
    }

    /** Applies the command, or returns its earlier outcome if it was already applied. */
    public <Q extends Message> CommandOutcome apply(Request<Q> request) {
        commands++;
        ErrorDetail closed = closed(request.handler());
        if (closed != null) {
            return rejected(closed);
        }
        MutationOptions options = Requests.options(request.operation());
        if (options.getDryRun()) {
            return preview(request);
        }
        if (!Check.isRequestId(options.getRequestId())) {
            return rejected(request.invalid()
                    .orElseGet(() -> Errors.invalid(
                            "options.requestId", "the request id is missing", "the receiving node makes one")));
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        if (request.operation() instanceof ReplicateRequest) {
            return repeat(request, options, key);
        }
        ByteString payloadHash = request.payloadHash();
        CommandOutcome earlier = earlierOutcome(request, key, payloadHash);
        if (earlier != null) {
            return earlier;
        }
        Decided decided = request.invalid()
                .map(error -> Decided.keptWhole(rejected(error)))
                .orElseGet(() -> decide(request, options));
        if (isDenial(decided.outcome()) || isForAnotherRegion(decided.outcome())) {
            // Not stored: the same request may succeed after a grant or a failover.
            return decided.outcome();
        }
        Dedupe.put(overlay, key, Dedupe.row(payloadHash, decided.kept(), decided.origin()), expiresAtMs());
        return decided.outcome();
    }

    /** What {@link #apply} would return without deciding anything, because the request id is known; otherwise null. */
    public @Nullable CommandOutcome earlierOutcome(Request<?> request) {
        MutationOptions options = Requests.options(request.operation());
        if (closed(request.handler()) != null
                || options.getDryRun()
                || request.operation() instanceof ReplicateRequest) {
            return null;
        }
        byte[] key = RowKeys.dedupe(request.caller().principal(), options.getRequestId());
        return earlierOutcome(request, key, request.payloadHash());
    }

    private @Nullable CommandOutcome earlierOutcome(Request<?> request, byte[] key, ByteString payloadHash) {
        DedupeRow earlier = Dedupe.find(overlay, key, counters.timeMs);
        if (earlier == null) {
            return null;
        }
        return earlier.getPayloadHash().equals(payloadHash)
                ? replayed(request.handler(), Dedupe.outcome(overlay, earlier))
                : rejected(Dedupe.reused(Requests.options(request.operation()).getRequestId()));
    }

    /** Applies a revision of another region. Its position guards against repeats; the outcome kept is the original's. */
    private CommandOutcome repeat(Request<?> request, MutationOptions options, byte[] key) {
        if (request.invalid().isPresent()) {
            return rejected(request.invalid().get());
        }
        Decided decided = decide(request, options);
        if (decided.origin() != null) {
            Dedupe.adopt(overlay, key, decided.origin(), counters.revision, expiresAtMs());
        }
        return decided.outcome();
    }

    private long expiresAtMs() {
        return counters.timeMs + limits.dedupeRetentionMs();
    }

    /** The outcome to return, and the part of it that is stored. */
    private record Decided(
            CommandOutcome outcome,
            KeptOutcome kept,
            @Nullable ChangeOrigin origin) {
        static Decided keptWhole(CommandOutcome outcome) {
            return new Decided(outcome, KeptOutcome.whole(outcome), null);
        }
    }

    /** Decides the command as if it were the next one, and discards the result. */
    public <Q extends Message> CommandOutcome preview(Request<Q> request) {
        ErrorDetail closed = closed(request.handler());
        if (closed != null) {
            return rejected(closed);
        }
        if (request.invalid().isPresent()) {
            return rejected(request.invalid().get());
        }
        MutationOptions options = Requests.options(request.operation());
        CommandContext context = work(request, options);
        return switch (reply(context, request, options)) {
            case Reply.Rejected(ErrorDetail error) -> rejected(error);
            case Reply.Accepted accepted -> {
                MutationResult.Builder result = result(options, accepted)
                        .setDryRun(true)
                        .setChanged(context.hasChanges())
                        // Not the revision that the command would get: nobody could ever read at that one.
                        .setRevision(counters.revision)
                        .addAllRequirements(context.requirements());
                yield outcome(encoded(accepted, result).whole());
            }
        };
    }

    private @Nullable ErrorDetail closed(CommandHandler<?> handler) {
        return handler.worksDuringRestore() ? null : Restoration.refusal(counters.restore);
    }

    /** All writes of the entry. */
    public WriteBatch finish() {
        Dedupe.sweep(overlay, counters, commands, limits);
        counters.write(overlay);
        WriteBatch batch = overlay.toBatch();
        StateRows.putPosition(batch, term, index);
        return batch;
    }

    /** Whether a command has changed the state as a whole. */
    public boolean replaced() {
        return replaced;
    }

    /** The feature level that all members support, after the commands so far. */
    public int featureLevel() {
        return counters.featureLevel;
    }

    /** The audit entries, one per new revision, in order. */
    public List<AuditEntry> entries() {
        return entries;
    }

    /** The row size of each of these entries. */
    public List<Integer> entryBytes() {
        return entryBytes;
    }

    private <Q extends Message> Decided decide(Request<Q> request, MutationOptions options) {
        CommandContext context = work(request, options);
        Reply reply = reply(context, request, options);
        if (options.getRequestApproval() && reply instanceof Reply.Accepted accepted) {
            return askForApproval(context, request, accepted);
        }
        return switch (asked(context, reply)) {
            case Reply.Rejected(ErrorDetail error) -> Decided.keptWhole(rejected(error));
            case Reply.Accepted accepted -> accept(context, request, accepted);
        };
    }

    private Decided accept(CommandContext context, Request<?> request, Reply.Accepted accepted) {
        boolean changed = context.makesRevision();
        replaced |=
                context.overlay().hasCleared() || (counters.restore == null) != (context.counters().restore == null);
        keep(context);
        // The revision in a replicated record's header may be another region's.
        boolean isCurrent = changed || counters.lastModRevision > 0;
        MutationResult.Builder result = result(context.options(), accepted)
                .setChanged(changed)
                .setRevision(isCurrent ? counters.revision : accepted.lastRevision());
        Reply.EncodedResponse response = encoded(accepted, result);
        CommandOutcome outcome = outcome(response.whole());
        if (!changed) {
            return Decided.keptWhole(outcome);
        }
        KeptOutcome kept = isJournaled(response.first(), context)
                ? new KeptOutcome(outcome(response.others()), counters.revision)
                : KeptOutcome.whole(outcome);
        ChangeOrigin origin = context.region().commit(counters.revision, context.modRevision());
        if (origin != null && !request.caller().isSystem()) {
            origin = origin.toBuilder().setRetry(retry(request, kept, result)).build();
        }
        journal(
                context,
                request.operation() instanceof ReplicateRequest copy
                        ? copy.getVerb()
                        : Requests.verb(request.operation()),
                origin);
        return new Decided(outcome, kept, origin);
    }

    /** What other regions need to answer a retry; of a large response only its result. */
    private ByteString retry(Request<?> request, KeptOutcome kept, MutationResult.Builder result) {
        KeptOutcome sent = kept;
        if (kept.outcome().getResponse().size() > DomainLimits.REPLICATED_RESPONSE_BYTES_MAX) {
            Reply.Accepted bare =
                    new Reply.Accepted(request.handler().responsePrototype().newBuilderForType(), "", 0);
            sent = KeptOutcome.whole(outcome(encoded(bare, result).whole()));
        }
        return Dedupe.row(request.payloadHash(), sent, null).build().toByteString();
    }

    /** Makes what the command has staged part of the entry. */
    private void keep(CommandContext context) {
        overlay.merge(context.overlay());
        counters = context.counters();
        if (context.makesRevision()) {
            counters.revision = context.nextRevision();
        }
    }

    /** Whether the response's first field is the record that the newest journal entry shows as its only change. */
    private static boolean isJournaled(Reply.@Nullable EncodedField first, CommandContext context) {
        List<EncodedChange> changes = context.encodedChanges();
        return first != null
                && first.field().getNumber() == KeptOutcome.RECORD_FIELD
                && changes.size() == 1
                && changes.getFirst().endsWith(first.content());
    }

    /** Checks the right to use the RPC, then the fence, then decides, then checks the rights to the changes. */
    private <Q extends Message> Reply reply(CommandContext context, Request<Q> request, MutationOptions options) {
        Q operation = request.operation();
        Authority authority = context.authority();
        ErrorDetail refused = request.handler().isNarrowable()
                ? authority.refusal(operation, counters.timeMs)
                : authority.refusalAnywhere(operation, counters.timeMs);
        if (refused != null) {
            return new Reply.Rejected(refused);
        }
        boolean strict = counters.featureLevel >= FeatureLevel.STRICT_ACCESS;
        ErrorDetail fenced = guard.refuses(context.view(), options);
        if (fenced != null && !strict) {
            return new Reply.Rejected(fenced);
        }
        Reply reply = request.handler().decide(context, operation);
        ErrorDetail forbidden = context.forbidden();
        if (forbidden != null && (strict || reply instanceof Reply.Accepted)) {
            return new Reply.Rejected(forbidden);
        }
        // A caller that may not touch the records must not learn about the fence either.
        boolean isForbidden = reply instanceof Reply.Rejected(ErrorDetail error)
                && error.getCode().equals(ErrorCode.FORBIDDEN.name());
        ErrorDetail elsewhere = context.region().refusal(operation);
        refused = elsewhere == null ? fenced : elsewhere;
        return refused == null || isForbidden ? reply : new Reply.Rejected(refused);
    }

    /** Checks policies last: nobody should approve what would fail anyway. Without changes, none apply. */
    private static Reply asked(CommandContext context, Reply reply) {
        if (reply instanceof Reply.Rejected) {
            return reply;
        }
        ErrorDetail unmet = Requirements.refusal(context.requirements());
        if (unmet != null) {
            return new Reply.Rejected(unmet);
        }
        context.checks().policies().use(context.checks().askedBy(), context);
        return reply;
    }

    /** Discards the decision and instead creates an approval for others to give. */
    private Decided askForApproval(CommandContext decided, Request<?> request, Reply.Accepted accepted) {
        ErrorDetail refused = Requirements.refusalToAsk(decided.requirements());
        if (refused != null) {
            return Decided.keptWhole(rejected(refused));
        }
        MutationOptions options = decided.options();
        CommandContext context = work(request, options);
        refused = decided.checks().policies().ask(decided.checks().askedBy(), context);
        if (refused != null) {
            return Decided.keptWhole(rejected(refused));
        }
        String id = context.changes().getLast().getName();
        keep(context);
        journal(context, "RequestApproval", null);
        MutationResult.Builder result = result(options, accepted)
                .setEtag("")
                .setRevision(counters.revision)
                .setApprovalId(id);
        return Decided.keptWhole(outcome(encoded(accepted, result).whole()));
    }

    private CommandContext work(Request<?> request, MutationOptions options) {
        Caller caller = request.caller();
        return new CommandContext(
                overlay,
                counters,
                limits,
                rules,
                caller,
                gate.of(overlay, counters.accessRevision, caller),
                policies.of(overlay, counters.policyRevision, caller),
                request.operation(),
                () -> Mutation.of(request),
                options,
                term);
    }

    private static boolean isDenial(CommandOutcome outcome) {
        return outcome.hasRejection()
                && (outcome.getRejection().getCode().equals(ErrorCode.FORBIDDEN.name())
                        || outcome.getRejection().getCode().equals(ErrorCode.UNAUTHENTICATED.name()));
    }

    private static boolean isForAnotherRegion(CommandOutcome outcome) {
        return outcome.getRejection().hasPrimary()
                || outcome.getRejection().getCode().equals(ErrorCode.NO_QUORUM.name());
    }

    private void journal(CommandContext context, String verb, @Nullable ChangeOrigin origin) {
        MutationOptions options = context.options();
        AuditEntry head = AuditEntry.newBuilder()
                .setRevision(counters.revision)
                .setTime(context.time())
                .setActor(context.principal())
                .setVerb(verb)
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .setRequestId(options.getRequestId())
                .build();
        AuditEntry.Builder tail = AuditEntry.newBuilder()
                .setTerm(term)
                .setLogIndex(index)
                .setCredential(context.caller().proof())
                .addAllDenied(context.denials());
        if (origin != null) {
            tail.setOrigin(origin);
        }
        long journalBytes = counters.journalBytes;
        entries.add(journal.append(overlay, counters, head, context.encodedChanges(), tail.build()));
        entryBytes.add(Math.toIntExact(counters.journalBytes - journalBytes));
    }

    private static MutationResult.Builder result(MutationOptions options, Reply.Accepted accepted) {
        return MutationResult.newBuilder().setRequestId(options.getRequestId()).setEtag(accepted.etag());
    }

    private static Reply.EncodedResponse encoded(Reply.Accepted accepted, MutationResult.Builder result) {
        Message.Builder response = accepted.response();
        response.setField(response.getDescriptorForType().findFieldByName("result"), result.build());
        return accepted.encode();
    }

    private CommandOutcome outcome(ByteString response) {
        return CommandOutcome.newBuilder()
                .setResponse(response)
                .setRevision(counters.revision)
                .build();
    }

    private CommandOutcome rejected(ErrorDetail error) {
        return CommandOutcome.newBuilder()
                .setRejection(error)
                .setRevision(counters.revision)
                .build();
    }

    /** The stored outcome; its response is marked as a repetition. */
    private static CommandOutcome replayed(CommandHandler<?> handler, CommandOutcome outcome) {
        if (outcome.hasRejection()) {
            return outcome;
        }
        Message response = Bytes.parse(
                handler.responsePrototype().getParserForType(),
                outcome.getResponse().toByteArray());
        var field = response.getDescriptorForType().findFieldByName("result");
        MutationResult result = ((MutationResult) response.getField(field))
                .toBuilder().setReplayed(true).build();
        if (result.getChanged()) {
            // The mutation may have been made in another region, under a revision of that one.
            result = result.toBuilder().setRevision(outcome.getRevision()).build();
        }
        Message repeated = response.toBuilder().setField(field, result).build();
        return outcome.toBuilder()
                .setResponse(UnsafeByteOperations.unsafeWrap(Bytes.of(repeated)))
                .build();
    }
}
