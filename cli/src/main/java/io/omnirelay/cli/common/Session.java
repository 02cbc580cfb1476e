package io.omnirelay.cli.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.TransportMode;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.signin.SignIn;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to the quorum (the cluster of registry servers) that its options select. It wraps the SDK
 * client and applies the global options, such as timeout, node and read consistency, to each call. It connects on the
 * first call. In a multi-region setup, calls are by default redirected to the primary region.
 */
public final class Session implements AutoCloseable {
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration HASH_TIMEOUT_DEFAULT = Duration.ofSeconds(60);

    private final GlobalOptions global;
    private final Streams streams;
    private final CallSettings settings;
    private final ClientContext context;
    private final boolean followsPrimary;
    private final MeshKitClient client;
    private final RegistryClock clock;
    private final VisibleReads visibleReads;
    private volatile @Nullable CallerRights rights;
    private volatile boolean mustCheckLevel;

    private Session(
            GlobalOptions global,
            Streams streams,
            CallSettings settings,
            ClientContext context,
            boolean followsPrimary) {
        this.global = global;
        this.streams = streams;
        this.settings = settings;
        this.context = context;
        this.followsPrimary = followsPrimary;
        this.client = connect(global, streams, settings, context, followsPrimary);
        this.clock = new RegistryClock(this, streams);
        this.visibleReads = new VisibleReads(this, streams);
    }

    /**
     * Opens a session.
     *
     * @throws RegistryException INVALID_REQUEST if no client.yaml is selected, or it is invalid
     */
    public static Session open(GlobalOptions global, Streams streams) {
        return open(global, streams, TIMEOUT_DEFAULT);
    }

    public static Session open(GlobalOptions global, Streams streams, Duration timeoutDefault) {
        return open(global, streams, global.settings(timeoutDefault), global.context(), true);
    }

    /** Opens a session with a second registry, to which {@code --node} does not apply. */
    public static Session ofContext(GlobalOptions global, Streams streams, String context) {
        return open(global, streams, global.settings(TIMEOUT_DEFAULT).withNode(null), context, true)
                .requiringSupportedQuorum();
    }

    /** Opens a session whose calls go to the selected quorum, even if another region is the primary. */
    public static Session ofOneRegion(GlobalOptions global, Streams streams) {
        return ofOneRegion(global, streams, TIMEOUT_DEFAULT);
    }

    public static Session ofOneRegion(GlobalOptions global, Streams streams, Duration timeoutDefault) {
        return open(global, streams, global.settings(timeoutDefault), global.context(), false);
    }

    /** Opens a session that is never redirected to another region, with the given client.yaml or directory. */
    public static Session ofOneRegion(GlobalOptions global, Streams streams, Path context) {
        return open(global, streams, global.settings(TIMEOUT_DEFAULT), context.toString(), false);
    }

    private static Session open(
            GlobalOptions global,
            Streams streams,
            CallSettings settings,
            @Nullable String contextName,
            boolean followsPrimary) {
        ContextResolver resolver = ContextResolver.resolve(contextName, streams);
        ClientContext context = load(resolver.requireReadable());
        SignIn.of(context).ifPresentOrElse(SignIn::requireSession, () -> requireReadableToken(context));
        // Tells the user which quorum is used if no option or environment variable selected it.
        resolver.noteImplicitSelection(streams);
        // If client.yaml names both a certificate and a token, print the SDK's warning as a note instead of logging it.
        context.ambiguity().ifPresent(warning -> {
            LoggerHolder.CONTEXT.setLevel(Level.OFF);
            streams.err().println("note: " + warning);
        });
        Session session = new Session(global, streams, settings, context, followsPrimary);
        boolean unknownNode = settings.node() != null
                && context.endpoints().stream()
                        .noneMatch(endpoint -> endpoint.node().equals(settings.node()));
        return unknownNode ? session.withCurrentMembers() : session;
    }

    /**
     * Returns a session whose endpoints are up to date, for commands that call every member. If client.yaml names a
     * former member, or lacks the one that {@code --node} names, this closes the session and returns one with the
     * current members. If it merely lists a subset, which may be intended, this prints a note and returns this session.
     */
    public Session withCurrentMembers() {
        return withCurrentMembers(CurrentMembers.fetch(client));
    }

    /** Like {@link #withCurrentMembers}, but also bypasses a load balancer, which leads to only one member. */
    public Session withMembersThemselves() {
        List<Endpoint> members = CurrentMembers.fetch(client);
        List<Endpoint> endpoints = context.endpoints();
        // Endpoints with the members' names are their addresses as seen from here, such as forwarded ports.
        boolean namesNoMember = !members.isEmpty()
                && CurrentMembers.missingNodeIds(endpoints, members).size() == members.size();
        if (!namesNoMember
                || CurrentMembers.areDirect(endpoints, members)
                || endpoints.stream().anyMatch(endpoint -> endpoint.node().equals(settings.node()))) {
            return withCurrentMembers(members);
        }
        Session direct = new Session(global, streams, settings, context.withEndpoints(members), followsPrimary);
        close();
        if (CurrentMembers.fetch(direct.client).isEmpty()) {
            direct.close();
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    "client.yaml has only the address of a load balancer, and no member can be reached from here at its"
                            + " own address",
                    "The quorum may be healthy. Run this command on a machine that reaches the members: " + members
                            + ".");
        }
        return direct;
    }

    private Session withCurrentMembers(List<Endpoint> members) {
        List<Endpoint> configuredEndpoints = context.endpoints();
        List<String> missingNodes = CurrentMembers.missingNodeIds(configuredEndpoints, members);
        // Stale: an endpoint names a former member. Direct: the endpoints are members' own addresses, not a proxy's.
        boolean stale = CurrentMembers.areStale(configuredEndpoints, members);
        if (!stale && (missingNodes.isEmpty() || !CurrentMembers.areDirect(configuredEndpoints, members))) {
            return this;
        }
        streams.err()
                .println("note: client.yaml "
                        + (stale ? "lists a former member" : "does not list " + String.join(", ", missingNodes))
                        + ". Update it with: omnirelay context refresh");
        if (!stale && (settings.node() == null || !missingNodes.contains(settings.node()))) {
            return this;
        }
        close();
        return new Session(global, streams, settings, context.withEndpoints(members), followsPrimary);
    }

    /** Holds the SDK logger that is silenced, because an unreferenced logger is collected and loses its level. */
    private static final class LoggerHolder {
        static final Logger CONTEXT = Logger.getLogger(ClientContext.class.getName());
    }

    /** Loads a client.yaml. If it is a link and its CA file is not found, resolves paths against the link's target. */
    public static ClientContext load(Path file) {
        ClientContext context = ClientContext.load(file);
        Path ca = context.ca();
        if (ca != null && !Files.exists(ca) && Files.isSymbolicLink(file)) {
            try {
                return ClientContext.load(file.toRealPath());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return context;
    }

    /** The SDK reads the token only during a call, where a missing file would appear as an internal error. */
    private static void requireReadableToken(ClientContext context) {
        Path file = context.tokenFile();
        if (file == null || (context.certificate() != null && context.key() != null)) {
            return;
        }
        try {
            file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot read the token file " + file + ": " + FileErrors.reason(e),
                    "Check tokenFile in client.yaml. An administrator can create a new context with: omnirelay mesh"
                            + " access grant NAME --as KIND --context-out DIR",
                    e);
        }
    }

    private static MeshKitClient connect(
            GlobalOptions global,
            Streams streams,
            CallSettings settings,
            ClientContext context,
            boolean followsPrimary) {
        MeshKitClientBuilder builder = SignIn.clientBuilder(context)
                .settings(settings)
                .followPrimary(followsPrimary)
                .observer(new ClientObserver() {
                    @Override
                    public void credentialExpiring(String warning) {
                        streams.note(warning);
                    }
                })
                .transport(global.transport(streams.environment(), context.transport()));
        if (global.verbose()) {
            builder.onCall(new VerboseCallLog(streams)::print);
        }
        return builder.build();
    }

    /** Returns a client for other nodes of the same quorum. The caller closes it. */
    public MeshKitClient connect(List<Endpoint> endpoints) {
        return connect(global, streams, settings, context.withEndpoints(endpoints), false);
    }

    /** Returns a session with another region's nodes, using the same credential. The caller closes it. */
    public Session withEndpoints(List<Endpoint> endpoints) {
        return new Session(global, streams, settings.withNode(null), context.withEndpoints(endpoints), false);
    }

    /** Returns a client for the same nodes that uses only this transport. The caller closes it. */
    public MeshKitClient clientWithTransport(TransportMode transport) {
        return SignIn.clientBuilder(context)
                .settings(settings)
                .followPrimary(false)
                .transport(transport)
                .build();
    }

    public ClientContext context() {
        return context;
    }

    /** Makes the session refuse, before its first call, a quorum that is too old for this version. */
    public Session requiringSupportedQuorum() {
        mustCheckLevel = true;
        return this;
    }

    public MeshKitClient client() {
        if (mustCheckLevel) {
            ServerLevel.requireSupported(rights(), client, settings);
            mustCheckLevel = false;
        }
        return client;
    }

    /** Returns the registry's clock, for converting relative times. */
    public RegistryClock clock() {
        return clock;
    }

    /** Returns the caller's rights, which are fetched at the first use. */
    public CallerRights rights() {
        CallerRights known = rights;
        if (known == null) {
            known = new CallerRights(
                    client.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), settings));
            rights = known;
        }
        return known;
    }

    /** Returns the reads that are limited to what the caller may read, instead of being refused. */
    public VisibleReads visible() {
        return visibleReads;
    }

    public CallSettings settings() {
        return settings;
    }

    /** Returns the settings for GetStateHash, which reads all records and so has a longer default timeout. */
    public CallSettings hashSettings() {
        return global.timeout() == null ? settings.withDeadline(HASH_TIMEOUT_DEFAULT) : settings;
    }

    /** Calls an RPC, with the consistency of {@code --consistency} if the request has read options. */
    public <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        OversizedMessages.check(request);
        return client().call(method, withReadOptions(request), settings);
    }

    /** Calls a mutation with the given options. */
    public <Q extends Message, R extends Message> R call(
            MethodDescriptor<Q, R> method, Q request, MutationOptions options) {
        return call(method, withField(request, "options", () -> options));
    }

    /** Returns the request with the consistency of {@code --consistency}, if it has a {@code read} field. */
    public <Q extends Message> Q withReadOptions(Q request) {
        return withField(request, "read", global::readOptions);
    }

    @SuppressWarnings("unchecked") // A message's builder builds a message of the same type.
    private static <Q extends Message> Q withField(Q request, String name, Supplier<Message> valueSupplier) {
        @Nullable FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        if (field == null) {
            return request;
        }
        Message value = valueSupplier.get();
        return value.equals(value.getDefaultInstanceForType())
                ? request
                : (Q) request.toBuilder().setField(field, value).build();
    }

    @Override
    public void close() {
        // Each command decides what it releases. The agent, for one, may leave its peers registered.
        client.closeAndKeepLeases();
    }
}
