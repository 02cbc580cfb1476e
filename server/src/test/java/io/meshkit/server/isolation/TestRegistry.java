package io.meshkit.server.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.server.api.Contract;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.node.memory.MemoryNode;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.IssueTokenResponse;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A registry in this process, with real ports and TLS. Its wall time moves only when a test moves it. */
public final class TestRegistry implements AutoCloseable {
    /** Every RPC that clients may call, including those of the compatible API. */
    static final List<Rpc> RPCS = Contract.all().stream()
            .flatMap(service -> service.getMethods().stream())
            .map(Rpc::of)
            .toList();

    final OrderedStore store;
    final QuorumFiles files;
    final AdjustableClock clock;
    final MemoryNode node;
    final Channel channel;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicLong skippedNanos = new AtomicLong();

    /** @param settings as key=value */
    TestRegistry(Path directory, long startMs, String... settings) throws Exception {
        this(MemoryStore.create(RegistryStateMachine.TABLES), directory, startMs, settings);
    }

    TestRegistry(OrderedStore store, Path directory, long startMs, String... settings) throws Exception {
        this.store = store;
        files = QuorumFiles.create(directory, 1, Map.of());
        // Without its SPIFFE id, the administrator has the same name in every registry.
        Path access = files.members().getFirst().directory().resolve("access.yaml");
        Files.writeString(access, Files.readString(access).replaceFirst("spiffe: \"[^\"]*\", ", ""));
        clock = new AdjustableClock(new SuppliedClock(() -> startMs, () -> System.nanoTime() + skippedNanos.get()));
        List<String> all =
                new ArrayList<>(List.of("http3.enabled=false", "probes.interval-ms=0", "limits.shutdown-timeout-ms=0"));
        all.addAll(List.of(settings));
        node = MemoryNode.start(
                ServerConfig.load(files.members().getFirst().config(), Map.of(), all), "test", store, clock);
        channel = connect(TlsMaterial.trusting(files.clientCaPem()));
    }

    Channel connect(TlsMaterial tls) {
        channels.add(
                OmniRelayChannel.builder("127.0.0.1", files.members().getFirst().grpc())
                        .tls(tls)
                        .build());
        return channels.getLast();
    }

    static Rpc rpc(String name) {
        return RPCS.stream().filter(rpc -> rpc.name().equals(name)).findFirst().orElseThrow();
    }

    /** @param text in protobuf's text format */
    public static Message request(Rpc rpc, String text) {
        Message.Builder request = ((PrototypeMarshaller<Message>) rpc.method().getRequestMarshaller())
                .getMessagePrototype()
                .newBuilderForType();
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
        return request.build();
    }

    RecordedCall start(String token, Rpc rpc, Message request) {
        return RecordedCall.start(channel, token, rpc.method(), request);
    }

    /** Makes a call that must succeed, and returns its response. */
    Message call(String token, String name, String request) {
        RecordedCall call = start(token, rpc(name), request(rpc(name), request)).awaitEnd();
        if (!call.succeeded()) {
            throw new AssertionError(name + " {" + request + "} failed: " + call);
        }
        return call.messages().getFirst();
    }

    Message admin(String name, String request) {
        return call(QuorumFiles.ADMIN_TOKEN, name, request);
    }

    IssueTokenResponse issueToken(String principal, Duration ttl) {
        return (IssueTokenResponse)
                admin("IssueToken", "principal: '%s' ttl {seconds: %d}".formatted(principal, ttl.toSeconds()));
    }

    /** Makes a REST call that must end with the status, and returns the body of its response. */
    String rest(String token, String method, String path, String body, int status) throws Exception {
        try (Rest rest = new Rest(files, files.members().getFirst())) {
            HttpResponse<String> response = rest.call(token, method, path, body);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
            return response.body();
        }
    }

    /** Lets time pass for leases only. */
    void ageLeases(Duration time) {
        node.advance(Duration.ZERO);
        skippedNanos.addAndGet(time.toNanos());
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        node.close();
    }
}
