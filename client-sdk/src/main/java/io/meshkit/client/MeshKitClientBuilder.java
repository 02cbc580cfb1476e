package io.meshkit.client;

import io.meshkit.client.internal.threads.ApplicationCode.Registered;
import io.meshkit.client.internal.tls.ClientCredentials;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Configures and builds a {@link MeshKitClient}: its endpoints, credentials, transport and retry behaviour. Obtain it
 * from {@link MeshKitClient#builder()} or {@link ClientContext#toBuilder()}. Not thread-safe.
 */
public final class MeshKitClientBuilder {
    private final List<Endpoint> endpoints = new ArrayList<>();
    private @Nullable Path ca;
    private @Nullable Path certificate;
    private @Nullable Path key;
    private @Nullable Registered<Supplier<String>> token;
    private CallSettings settings = CallSettings.DEFAULT;
    private RetryPolicy retryPolicy = RetryPolicy.DEFAULT;
    private TransportMode transport = TransportMode.AUTO;
    private boolean sessions = true;
    private boolean followPrimary = true;
    private final List<Registered<Consumer<CallReport>>> callListeners = new ArrayList<>();
    private final List<Registered<ClientObserver>> observers = new ArrayList<>();
    private @Nullable Executor callbackExecutor;

    MeshKitClientBuilder() {}

    /** Adds a node. At least one is required; name them all, so that the client survives the loss of one. */
    public MeshKitClientBuilder endpoint(Endpoint endpoint) {
        endpoints.add(endpoint);
        return this;
    }

    public MeshKitClientBuilder endpoints(List<Endpoint> endpoints) {
        this.endpoints.addAll(endpoints);
        return this;
    }

    /** Sets the PEM file of the CA of the nodes' certificates. Default: the platform's trust store. */
    public MeshKitClientBuilder ca(Path ca) {
        this.ca = ca;
        return this;
    }

    /**
     * Authenticates with a client certificate (mTLS). The client reconnects when the files are replaced: see
     * {@link MeshKitClient#reconnect} and {@link CertificateKeeper}.
     */
    public MeshKitClientBuilder clientCertificate(Path certificate, Path key) {
        this.certificate = certificate;
        this.key = key;
        return this;
    }

    /**
     * Authenticates with a bearer token.
     *
     * @param token called before every attempt, so that the token can rotate; should be fast, and must be thread-safe.
     *     While it blocks or throws, keep-alives, watches and retries use the last token, unless it is an expired JWT.
     *     A watch treats a {@code RegistryException} with a retryable code as an outage, not as a refusal
     */
    public MeshKitClientBuilder bearerToken(Supplier<String> token) {
        this.token = token == null ? null : Registered.here(token);
        return this;
    }

    /** Sets the default settings for calls. Default: {@link CallSettings#DEFAULT}. */
    public MeshKitClientBuilder settings(CallSettings settings) {
        this.settings = settings;
        return this;
    }

    public MeshKitClientBuilder retryPolicy(RetryPolicy retryPolicy) {
        this.retryPolicy = retryPolicy;
        return this;
    }

    /** Sets the transport. Default: {@link TransportMode#AUTO}. */
    public MeshKitClientBuilder transport(TransportMode transport) {
        this.transport = transport;
        return this;
    }

    /**
     * Sets whether unary calls to a node are multiplexed on one stream, if the node supports it. This affects only
     * speed. Default: true. The first call to a node, large calls and streaming calls always use their own stream.
     */
    public MeshKitClientBuilder sessions(boolean sessions) {
        this.sessions = sessions;
        return this;
    }

    /**
     * Sets whether calls and watches move to the primary region (the one that accepts writes) in a multi-region
     * deployment. Default: true. If false, the client uses only its configured endpoints, and discovers neither regions
     * nor new members.
     */
    public MeshKitClientBuilder followPrimary(boolean followPrimary) {
        this.followPrimary = followPrimary;
        return this;
    }

    /** Adds a listener for transport downgrades. It is called like a {@link ClientObserver}. */
    public MeshKitClientBuilder onDowngrade(Consumer<DowngradeEvent> listener) {
        return observer(new ClientObserver() {
            @Override
            public void downgraded(DowngradeEvent event) {
                listener.accept(event);
            }
        });
    }

    /**
     * Adds a listener that sees each finished call before the caller does. It is called like a
     * {@link ClientObserver}.
     */
    public MeshKitClientBuilder onCall(Consumer<CallReport> listener) {
        callListeners.add(Registered.here(listener));
        return this;
    }

    /** Adds an observer of the client's events, for metrics or traces. */
    public MeshKitClientBuilder observer(ClientObserver observer) {
        observers.add(Registered.here(observer));
        return this;
    }

    /**
     * Sets the executor for stages that depend on the futures of calls, and for lease and leadership listeners.
     * Default: the client's own threads, one for each callback that blocks. With {@code Runnable::run}, stages run
     * on the thread that receives the response. That saves a thread switch for code that never blocks, but a slow
     * stage then delays the client's other calls, except for those of background tasks.
     */
    public MeshKitClientBuilder callbackExecutor(Executor callbackExecutor) {
        this.callbackExecutor = callbackExecutor;
        return this;
    }

    /**
     * Builds the client, which connects on its first call.
     *
     * @throws IllegalArgumentException if there is no endpoint, or two have the same node id
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if a TLS file or the transport cannot be used
     */
    public MeshKitClient build() {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one endpoint");
        }
        if (endpoints.stream().map(Endpoint::node).distinct().count() < endpoints.size()) {
            throw new IllegalArgumentException("two endpoints have the same node id: " + endpoints);
        }
        ClientCredentials tlsFiles = new ClientCredentials(ca, certificate, key);
        ApplicationHooks hooks =
                new ApplicationHooks(token, List.copyOf(observers), List.copyOf(callListeners), callbackExecutor);
        CallDispatcher dispatcher = new CallDispatcher(retryPolicy, hooks, followPrimary);
        dispatcher.openChannels(List.copyOf(endpoints), tlsFiles, transport, sessions);
        MeshKitClient client = new MeshKitClient(settings, transport, dispatcher);
        dispatcher.observer().clientCreated(client::backgroundTasks);
        return client;
    }
}
