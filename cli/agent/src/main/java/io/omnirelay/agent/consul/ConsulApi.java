package io.omnirelay.agent.consul;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.ConsulRoute;
import io.omnirelay.agent.consul.http.HttpListener;
import io.omnirelay.agent.consul.http.PassedRequests;
import io.omnirelay.agent.consul.http.Request;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.net.BindException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The running Consul API of {@code mesh agent}. It starts and stops the parts, and routes requests to them. */
public final class ConsulApi implements AutoCloseable {
    /** The first Consul that filters the list of services, as we do. Clients choose their features by the version. */
    static final String VERSION = "1.14.0";

    private static final int CONNECTIONS_MAX = BlockingQueries.OPEN_MAX + 256;

    /** During a migration, Consul knows more about these than this agent does. */
    private static final Pattern BETTER_IN_CONSUL =
            Pattern.compile("/v1/(agent/self|agent/health/service/.*|catalog/datacenters)");

    /** Outlasts an election, but does not let an outage of the registry block a shutdown. */
    private static final long WITHDRAW_SECONDS = 10;

    private final ConsulSettings settings;
    private final Consumer<String> log;
    private final RegistrationFiles files;
    private final Registrations registrations;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private final ConsulCatalog catalog;
    private final BlockingQueries queries;
    private final List<ConsulRoute> routes = new ArrayList<>();
    private final @Nullable ConsulMirror mirror;
    private final HostResolver hosts;
    private final MigrationReadiness readiness;
    private final Consumer<String> refusedWrites;
    private final Consumer<String> refusedReads;
    private @Nullable ConsulDns dns;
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
        catalog = new ConsulCatalog(registry, oldConsul);
        queries = new BlockingQueries(catalog, changes);
        mirror = oldConsul == null ? null : new ConsulMirror(oldConsul, registrations, files, new ThrottledLog(log));
        hosts = new HostResolver(settings.node(), catalog, registry, oldConsul);
        readiness = new MigrationReadiness(settings, catalog, registry, oldConsul, mirror);
        refusedWrites = new ThrottledLog(log);
        refusedReads = new ThrottledLog(log);
        routes.addAll(new CatalogRoutes(catalog, hosts, queries, settings).routes());
        routes.addAll(
                new AgentRoutes(client, settings, registrations, registry, oldConsul, mirror, refusedWrites).routes());
        routes.addAll(new AgentReads(settings, registrations, oldConsul).routes());
        routes.addAll(readiness.routes());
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
        } catch (RegistryException e) {
            if (api != null) {
                api.close();
            }
            throw e;
        } catch (IOException e) {
            if (api != null) {
                api.close();
            }
            throw e instanceof BindException
                    ? apiBindFailed(settings, e)
                    : RegistryException.of(
                            ErrorCode.PRECONDITION_FAILED,
                            "cannot use the directory " + settings.directory() + ": " + FileErrors.reason(e),
                            "Each agent needs a writable --consul-data directory and a --consul-node of its own.",
                            e);
        }
    }

    private void serve() throws IOException {
        HttpListener bound = new HttpListener(settings.listen(), CONNECTIONS_MAX, this::answer);
        listener = bound;
        HeapTrimmer.start();
        registry.start(catalog::sweep);
        ConsulSettings.Dns names = settings.dns();
        if (names != null) {
            dns = new ConsulDns(
                    names.listen(),
                    new ConsulZone(names, settings.datacenter(), catalog, hosts),
                    registry,
                    oldConsul,
                    refusedReads);
            log.accept("serving DNS for " + names.domain() + " on "
                    + names.listen().getHostString() + ":" + names.listen().getPort());
        }
        registrations.load(oldConsul != null);
        if (oldConsul != null && mirror != null) {
            oldConsul.start();
            mirror.start();
            Thread.startVirtualThread(() -> readiness.settingsThatDiffer().forEach(log));
        } else {
            files.markAheadOfConsul();
        }
        registrations.start();
        bound.start();
        log.accept("serving the Consul API on " + settings + "; registrations are saved in " + settings.directory());
    }

    /** Logs refusals, because some clients discard the status. */
    private ConsulResponse answer(Request request) {
        try {
            try {
                return logIfRefused(request, route(request));
            } catch (ApiException e) {
                if (oldConsul == null || !e.isUnsupported() || request.path().startsWith("/v1/meshkit/")) {
                    throw e;
                }
                return oldConsul.passOn(request, String.valueOf(e.getMessage()));
            }
        } catch (ApiException e) {
            return logIfRefused(request, e.reply());
        } catch (InterruptedException e) {
            return ConsulResponse.text(503, "The agent is stopping. Retry after it has restarted.");
        } catch (RuntimeException e) {
            log.accept("internal error (HTTP 500): failed to answer " + request.method() + " " + request.path() + ": "
                    + e);
            return ConsulResponse.text(500, "Internal error in the agent. See the agent's log for the cause.");
        }
    }

    private ConsulResponse route(Request request) throws InterruptedException {
        RequestGuard.check(request, settings);
        ConsulRoute route = routes.stream()
                .filter(each -> each.matches(request))
                .findFirst()
                .orElseThrow(() -> unsupportedEndpoint(request));
        if (oldConsul == null && route.method().equals("GET")) {
            registry.requireAccepted();
        }
        Optional<ConsulResponse> consuls =
                oldConsul != null && BETTER_IN_CONSUL.matcher(request.path()).matches()
                        ? oldConsul.tryAnswer(request)
                        : Optional.empty();
        return consuls.isPresent() ? consuls.get() : route.answer(request);
    }

    private ConsulResponse logIfRefused(Request request, ConsulResponse reply) {
        boolean isRead = request.method().equals("GET");
        // The other statuses of a read are answers, such as that an instance is unknown or critical.
        if (isRead ? List.of(400, 403, 405, 501).contains(reply.status()) : reply.status() >= 400) {
            (isRead ? refusedReads : refusedWrites)
                    .accept("refused " + PassedRequests.kindOf(request) + " with status " + reply.status() + ": "
                            + reply.body());
        }
        return reply;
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
        if (dns != null) {
            dns.close();
        }
        if (mirror != null) {
            mirror.close();
        }
        if (oldConsul != null) {
            oldConsul.close();
        }
        registry.close();
        registrations.close();
        try {
            files.close();
        } catch (IOException e) {
            log.accept("failed to unlock " + settings.directory() + "; the lock is released when this process"
                    + " exits: " + FileErrors.reason(e));
        }
    }

    private static RegistryException apiBindFailed(ConsulSettings settings, IOException cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot serve the Consul API on " + settings + ": " + cause.getMessage(),
                "Set --consul-api to an address of this machine and a free port. If Consul is using this port, move"
                        + " Consul to another one, as docs/guides/consul.md describes.",
                cause);
    }

    private static ApiException unsupportedEndpoint(Request request) {
        // Not 404, which clients of the key-value store take to mean that a key does not exist.
        return ApiException.unsupported(501, PassedRequests.kindOf(request) + " is not supported.");
    }
}
