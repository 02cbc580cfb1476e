package io.meshkit.domain;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A registry of one: a store, the state machine above it, and a clock that tests set. */
public final class Registry implements AutoCloseable {
    public static final long START_MS = 1_700_000_000_000L;

    public static final Caller ROOT =
            new Caller("root", Credential.newBuilder().setMethod("test").build());

    // Later and larger entries repeat the same kinds of commands, so applying them twice would only cost time.
    private static final int REWORDED_ENTRIES_MAX = 100;
    private static final int REWORDED_ENTRY_BYTES_MAX = 2_048;

    public final OrderedStore store;
    final RegistryStateMachine machine;
    private final RewordedMember reworded;
    public final List<AuditEntry> journal = new ArrayList<>();
    public long nowMs = START_MS;
    long index;
    private int requests;

    public Registry() {
        this(DomainLimits.DEFAULTS);
    }

    public Registry(DomainLimits limits) {
        this(MemoryStore.create(RegistryStateMachine.TABLES), limits);
    }

    Registry(OrderedStore store, DomainLimits limits) {
        this.store = store;
        this.machine = new RegistryStateMachine(limits);
        this.reworded = new RewordedMember(limits);
    }

    /** What became of the command, as its own response message or error. */
    public record Answer(Message response, ErrorDetail error, CommandOutcome outcome) {
        public boolean isRejected() {
            return error != null;
        }

        public ErrorCode code() {
            return ErrorCode.ofName(error.getCode());
        }

        @SuppressWarnings("unchecked")
        public <T extends Message> T record(String field) {
            return (T) response.getField(response.getDescriptorForType().findFieldByName(field));
        }

        public MutationResult result() {
            return record("result");
        }
    }

    /** Applies the request as an entry of its own, by {@code alice}, under a fresh request id unless it has one. */
    public Answer mutate(Message request) {
        return mutate("alice", request);
    }

    public Answer mutate(String principal, Message request) {
        return apply(Commands.wrap(request, principal));
    }

    public Answer mutate(Caller caller, Message request) {
        return apply(Commands.wrap(request, caller));
    }

    /** Applies the command as an entry of its own, under a fresh request id unless it has one. */
    public Answer apply(Command command) {
        Command identified = identified(command);
        return answer(identified, apply(List.of(identified)).getFirst());
    }

    public Command identified(Command command) {
        return Commands.requestId(command).isEmpty() ? Commands.withRequestId(command, "r-" + ++requests) : command;
    }

    /** As a quorum that begins with this version. */
    public Registry atNewestLevel() {
        return atLevel(FeatureLevel.NEWEST);
    }

    public Registry atLevel(int level) {
        apply(Commands.wrapAsSystem(
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(level)
                        .setVersion("9.9")
                        .build(),
                "meshkit:upkeep"));
        return this;
    }

    /** From now on rights are checked; {@link #ROOT} has all of them. */
    public void seedAccess() {
        apply(Commands.wrapAsSystem(
                SeedAccessRequest.newBuilder()
                        .addBindings(Binding.newBuilder()
                                .setPrincipal(ROOT.principal())
                                .setRole("mesh.admin"))
                        .build(),
                "meshkit:upkeep"));
    }

    public List<CommandOutcome> apply(List<Command> commands) {
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(nowMs)
                .addAllCommands(commands)
                .build();
        return apply(entry).outcomes();
    }

    public Applied apply(LogEntry entry) {
        LogPosition position = new LogPosition(1, ++index);
        Applied applied = machine.apply(store, entry, position);
        // At the level BUDGET, rejections are charged with their texts, as in release 0.4.0.
        if (index <= REWORDED_ENTRIES_MAX
                && entry.getSerializedSize() <= REWORDED_ENTRY_BYTES_MAX
                && StateMeta.featureLevel(store) != FeatureLevel.BUDGET) {
            reworded.assertWritesTheSame(store, entry, position, applied.batch());
        }
        store.write(applied.batch());
        journal.addAll(applied.entries());
        return applied;
    }

    public Answer dryRun(Message request) {
        Command command = Commands.wrap(request, "alice");
        return answer(command, machine.dryRun(store, command, nowMs));
    }

    public <T extends Message> T query(Message request, Class<T> type) {
        return type.cast(((QueryResult.Answered) Queries.execute(store, request)).response());
    }

    public ErrorDetail refused(Message request) {
        return ((QueryResult.Refused) Queries.execute(store, request)).error();
    }

    public static Answer answer(Command command, CommandOutcome outcome) {
        if (outcome.hasRejection()) {
            return new Answer(null, outcome.getRejection(), outcome);
        }
        try {
            Message response =
                    Commands.responsePrototype(command).getParserForType().parseFrom(outcome.getResponse());
            return new Answer(response, null, outcome);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** The request with options changed. */
    public static <Q extends Message> Q with(Q request, Consumer<MutationOptions.Builder> change) {
        MutationOptions.Builder options = Requests.options(request).toBuilder();
        change.accept(options);
        return Requests.withOptions(request, options.build());
    }

    @Override
    public void close() {
        store.close();
    }
}
