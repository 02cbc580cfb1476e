package io.omnirelay.cli.ops.consul;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.omnirelay.cli.output.FileErrors;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The running Consul API of {@code mesh agent}. It starts and stops the parts, and routes requests to them. */
public final class ConsulApi implements AutoCloseable {
    /** The version of Consul with which the answers are compared. Clients choose the features that they use by it. */
    static final String VERSION = "1.7.3";

    static final String SEE_DOCS = "This is a MeshKit agent, and its docs/guides/consul.md lists what it supports.";

    /** Outlasts an election, but does not let an outage of the registry block a shutdown. */
    private static final long WITHDRAW_SECONDS = 10;

    private final ConsulSettings settings;
    private final Consumer<String> log;
    private final RegistrationFiles files;
    private final Registrations registrations;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private final Catalog catalog;
    private final BlockingQueries queries;
    private final List<Route> routes = new ArrayList<>();
    private @Nullable HttpListener listener;

    private ConsulApi(MeshKitClient client, ConsulSettings settings, Consumer<String> log) throws IOException {
        this.settings = settings;
        this.log = log;
        Changes changes = new Changes();
        URI oldAddress = settings.oldConsul();
        files = new RegistrationFiles(settings.directory());
        registrations = new Registrations(client, settings.node(), files, log);
        registry = new RegistryCache(client, changes, log);
        oldConsul = oldAddress == null ? null : new OldConsul(oldAddress, settings.oldConsulToken(), changes, log);
        catalog = new Catalog(registry, oldConsul);
        queries = new BlockingQueries(catalog, changes);
        routes.addAll(new CatalogRoutes(catalog, queries, settings).routes());
        routes.addAll(new AgentRoutes(client, settings, registrations, registry, oldConsul).routes());
    }

    /**
     * Resumes the saved registrations and starts serving, even if the registry is unreachable.
     *
     * @throws RegistryException if the address or the directory cannot be used
     */
    public static ConsulApi start(MeshKitClient client, ConsulSettings settings, Consumer<String> log) {
        ConsulApi api = null;
        try {
            api = new ConsulApi(client, settings, log);
            api.serve();
            return api;
        } catch (IOException e) {
            if (api != null) {
                api.close();
            }
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    e instanceof BindException
                            ? "cannot serve the Consul API on " + settings + ": " + e.getMessage()
                            : "cannot use the directory " + settings.directory() + ": " + FileErrors.reason(e),
                    e instanceof BindException
                            ? "If Consul has the port, move it to another one, as docs/guides/consul.md describes."
                            : "Each agent needs a writable --consul-data directory and a --consul-node of its own.",
                    e);
        }
    }

    private void serve() throws IOException {
        HttpListener bound = new HttpListener(settings.listen(), this::answer);
        listener = bound;
        HeapTrimmer.start();
        registrations.start();
        registry.start(catalog::sweep);
        if (oldConsul != null) {
            oldConsul.start(settings, registrations);
        }
        bound.start();
        log.accept("serving the Consul API on " + settings + "; registrations are saved in " + settings.directory());
    }

    private Reply answer(Request request) {
        try {
            RequestGuard.check(request, settings);
            return routes.stream()
                    .filter(route -> route.matches(request))
                    .findFirst()
                    // Not 404, which clients of the key-value store take to mean that a key does not exist.
                    .orElseThrow(() -> new ApiException(501, request.path() + " is not supported. " + SEE_DOCS))
                    .answer(request);
        } catch (ApiException e) {
            return e.reply();
        } catch (InterruptedException e) {
            return Reply.text(503, "The agent is stopping.");
        } catch (RuntimeException e) {
            log.accept("failed to answer " + request.method() + " " + request.path() + ": " + e);
            return Reply.text(500, "The agent has failed. Its log has the cause.");
        }
    }

    /** Takes the registered instances out of discovery. The future completes after the drain time. */
    public CompletableFuture<Void> withdrawAll(Duration drainTime) {
        long drainMs = registrations.instances().isEmpty() ? 0 : drainTime.toMillis();
        return registrations
                .withdrawAll()
                .completeOnTimeout(null, WITHDRAW_SECONDS, TimeUnit.SECONDS)
                .thenCompose(
                        _ -> new CompletableFuture<Void>().completeOnTimeout(null, drainMs, TimeUnit.MILLISECONDS));
    }

    /** Stops serving and checking. Instances that were not withdrawn stay in discovery until their leases expire. */
    @Override
    public void close() {
        queries.stop();
        if (listener != null) {
            listener.close();
        }
        if (oldConsul != null) {
            oldConsul.close();
        }
        registry.close();
        registrations.close();
        try {
            files.close();
        } catch (IOException e) {
            log.accept("failed to unlock " + settings.directory() + ": " + FileErrors.reason(e));
        }
    }
}
