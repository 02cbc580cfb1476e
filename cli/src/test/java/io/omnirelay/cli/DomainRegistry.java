package io.omnirelay.cli;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.SimulateMutationsRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A registry of one node without a disk: the RPCs are decided by the real state machine. */
public final class DomainRegistry implements AutoCloseable {
    private static final Caller ADMINISTRATOR =
            new Caller("ops", Credential.newBuilder().setMethod("test").build());

    private final MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final RegistryStateMachine machine = new RegistryStateMachine();
    private final FakeRegistry server;
    private long index;

    /** @param directory for its certificates, and as the state directory of its {@link #cli} */
    public DomainRegistry(Path directory) throws IOException {
        server = new FakeRegistry(Files.createDirectories(directory)).otherwise(this::answer);
        CommandOutcome seeded = apply(identified(Commands.wrapAsSystem(
                SeedAccessRequest.newBuilder()
                        .addBindings(Binding.newBuilder()
                                .setPrincipal(ADMINISTRATOR.principal())
                                .setRole("mesh.admin"))
                        .build(),
                "meshkit:upkeep")));
        if (seeded.hasRejection()) {
            throw new RegistryException(seeded.getRejection());
        }
        CommandOutcome raised = apply(identified(Commands.wrapAsSystem(
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(FeatureLevel.NEWEST)
                        .build(),
                "meshkit:upkeep")));
        if (raised.hasRejection()) {
            throw new RegistryException(raised.getRejection());
        }
    }

    public FakeRegistry server() {
        return server;
    }

    public Cli cli(Path directory) {
        return new Cli(directory).with("OMNIRELAY_CONTEXT", server.context().toString());
    }

    public synchronized long revision() {
        return StateMeta.revision(store);
    }

    /** Makes a change as its administrator. */
    public synchronized Message answer(Message request) {
        if (request instanceof GetQuorumStatusRequest) {
            return GetQuorumStatusResponse.newBuilder()
                    .setFeatureLevel(FeatureLevel.NEWEST)
                    .build();
        }
        if (request instanceof SimulateMutationsRequest simulation) {
            return machine.simulate(
                            store,
                            simulation,
                            ADMINISTRATOR,
                            mutation -> identified(Commands.wrap(mutation, ADMINISTRATOR)),
                            System.currentTimeMillis(),
                            ReadMemory.UNLIMITED)
                    .build();
        }
        if (Queries.isQuery(request.getDescriptorForType())) {
            return switch (Queries.execute(store, request)) {
                case QueryResult.Answered answered -> answered.response();
                case QueryResult.Refused refused -> throw new RegistryException(refused.error());
                case QueryResult.AheadOfStore ahead -> throw new IllegalStateException("ahead of " + ahead.revision());
            };
        }
        Command command = identified(Commands.wrap(request, ADMINISTRATOR));
        RegistryStateMachine.validate(command).ifPresent(problem -> {
            throw new RegistryException(problem);
        });
        CommandOutcome outcome = Commands.options(command).getDryRun()
                ? machine.dryRun(store, command, System.currentTimeMillis())
                : apply(command);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
        try {
            return Commands.responsePrototype(command).getParserForType().parseFrom(outcome.getResponse());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private Command identified(Command given) {
        return Commands.withPayloadHash(
                Commands.requestId(given).isEmpty() ? Commands.withRequestId(given, "r-" + index) : given);
    }

    private CommandOutcome apply(Command command) {
        index++;
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(System.currentTimeMillis())
                .addCommands(command)
                .build();
        var applied = machine.apply(store, entry, new LogPosition(1, index));
        store.write(applied.batch());
        return applied.outcomes().getFirst();
    }

    @Override
    public void close() throws InterruptedException {
        server.close();
    }
}
