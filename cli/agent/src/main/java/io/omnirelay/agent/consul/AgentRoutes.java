package io.omnirelay.agent.consul;

import com.google.gson.JsonElement;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Peer;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.ConsulRoute;
import io.omnirelay.agent.consul.http.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes under {@code /v1/agent}, with which applications register their instances and report on them. During a
 * migration, each write also goes to the old Consul agent, which alone has the instances that were registered earlier.
 */
final class AgentRoutes {
    /** How long a write waits to appear in the catalog. It succeeds anyway, because the agent keeps trying. */
    private static final Duration VISIBLE_TIMEOUT = Duration.ofSeconds(2);

    private static final int REASON_CHARS_MAX = 1024;

    private final MeshKitClient client;
    private final ConsulSettings settings;
    private final Registrations registrations;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private final @Nullable ConsulMirror mirror;
    private final Consumer<String> log;

    AgentRoutes(
            MeshKitClient client,
            ConsulSettings settings,
            Registrations registrations,
            RegistryCache registry,
            @Nullable OldConsul oldConsul,
            @Nullable ConsulMirror mirror,
            Consumer<String> log) {
        this.client = client;
        this.settings = settings;
        this.registrations = registrations;
        this.registry = registry;
        this.oldConsul = oldConsul;
        this.mirror = mirror;
        this.log = log;
    }

    List<ConsulRoute> routes() {
        return List.of(
                write("service/register", this::register, "replace-existing-checks"),
                write("service/deregister/", this::deregister),
                write("service/maintenance/", this::maintenance, "enable", "reason"),
                write("check/register", this::registerCheck),
                write(
                        "check/deregister/",
                        (request, id) -> finish(request, () -> registrations.removeCheck(id), ConsulResponse.OK)),
                reportRoute("check/pass/", CatalogInstance.PASSING),
                reportRoute("check/warn/", CatalogInstance.WARNING),
                reportRoute("check/fail/", CatalogInstance.CRITICAL),
                write("check/update/", this::update),
                write("maintenance", (request, _) -> maintenance(request, Registration.HOST_ID), "enable", "reason"));
    }

    private static ConsulRoute write(String path, ConsulRoute.Handler handler, String... parameters) {
        return new ConsulRoute("PUT", "/v1/agent/" + path, List.of(parameters), handler);
    }

    private ConsulRoute reportRoute(String path, String status) {
        return write(path, (request, id) -> report(request, id, status, request.value("note")));
    }

    private ConsulResponse register(Request request, String unusedName) throws InterruptedException {
        Fields fields = new Fields(Fields.parse(request.body()));
        String id = fields.text("ID", fields.text("Name"));
        boolean replacesChecks = request.flag("replace-existing-checks");
        ServiceDefinition definition;
        try {
            if (id.equals(Registration.HOST_ID)) {
                throw ApiException.invalid("The service ID " + id + " is reserved. Use another one.");
            }
            definition = ServiceDefinition.parse(Fields.parse(request.body()));
            verify(definition, replacesChecks);
        } catch (ApiException e) {
            ConsulResponse reply = refuse(request, "the instance " + id + " of the service " + fields.text("Name"), e);
            if (reply.status() == 200) {
                // Only Consul has the new definition, and our old one must not outlast it.
                var unused = registrations.deregister(id);
            }
            return reply;
        }
        return register(request, definition, replacesChecks);
    }

    private void verify(ServiceDefinition definition, boolean replacesChecks) throws InterruptedException {
        ServiceDefinition combined = registrations.combine(definition, replacesChecks);
        boolean isConnected = registry.awaitLoaded() && registry.isReachable();
        registry.requireAccepted();
        if (isConnected && !combined.service().id().equals(Registration.HOST_ID)) {
            List<Check> checks =
                    combined.checks().stream().map(CheckDefinition::initial).toList();
            CatalogInstance instance = new CatalogInstance(settings.node(), combined.service(), checks);
            PeerPublisher.verify(client, PeerRecords.toPeer(instance, combined.transport()));
        }
    }

    /** During a migration, Consul may still take the registration, so that the application keeps getting calls. */
    private ConsulResponse refuse(Request request, String subject, ApiException cause) throws InterruptedException {
        String reason = "Cannot register " + subject + ". " + cause.getMessage();
        if (oldConsul == null) {
            return ConsulResponse.text(cause.reply().status(), reason);
        }
        log.accept("forwarding a registration to Consul only, so the registry will not list it: " + reason);
        return oldConsul.passOn(request, reason);
    }

    private ConsulResponse register(Request request, ServiceDefinition definition, boolean replacesChecks)
            throws InterruptedException {
        // Consul goes first, so that hosts that have not moved can see every instance that this agent accepts.
        ConsulResponse reply = forward(request, ConsulResponse.OK);
        if (reply.status() != 200) {
            return ConsulResponse.text(
                    reply.status(), "Cannot register " + definition.service().id() + " in Consul. " + reply.body());
        }
        awaitVisible(registrations.register(
                definition, replacesChecks, mirror == null ? Optional.empty() : mirror.snapshot()));
        return reply;
    }

    private ConsulResponse registerCheck(Request request, String unusedName) throws InterruptedException {
        JsonElement json = Fields.parse(request.body());
        Fields fields = new Fields(json);
        String serviceId = fields.text("ServiceID", Registration.HOST_ID);
        String name = fields.text("Name");
        if (name.isEmpty()) {
            throw ApiException.invalid("A check needs a Name.");
        }
        boolean replacesChecks = false;
        ServiceDefinition definition;
        try {
            CheckDefinition check = CheckDefinition.parse(json, name, name);
            Optional<ServiceDefinition> owner = registrations.definition(serviceId);
            if (owner.isEmpty()) {
                return forward(request, unknown("service", serviceId));
            }
            definition = new ServiceDefinition(owner.get().service(), List.of(check));
            verify(definition, replacesChecks);
        } catch (ApiException e) {
            ConsulResponse reply = refuse(request, "the check " + name + " of " + serviceId, e);
            if (reply.status() == 200) {
                var unused = registrations.removeCheck(fields.text("ID", name));
            }
            return reply;
        }
        return register(request, definition, replacesChecks);
    }

    private ConsulResponse deregister(Request request, String id) throws InterruptedException {
        return finish(request, () -> registrations.deregister(id), ConsulResponse.OK);
    }

    private ConsulResponse maintenance(Request request, String id) throws InterruptedException {
        String reason = request.value("reason").isEmpty() ? "No reason was given." : request.value("reason");
        if (request.value("enable").isEmpty()) {
            throw ApiException.invalid("Pass enable=true or enable=false to turn maintenance mode on or off.");
        }
        if (reason.length() > REASON_CHARS_MAX) {
            throw ApiException.invalid(
                    "The reason for maintenance can have at most " + REASON_CHARS_MAX + " characters.");
        }
        boolean isEnabled = request.flag("enable");
        return finish(
                request, () -> registrations.setMaintenance(id, isEnabled ? reason : null), unknown("service", id));
    }

    private ConsulResponse update(Request request, String id) throws InterruptedException {
        Fields fields = new Fields(Fields.parse(request.body()));
        return report(request, id, CheckDefinition.requireStatus(fields.text("Status")), fields.text("Output"));
    }

    private ConsulResponse report(Request request, String id, String status, String output)
            throws InterruptedException {
        return finish(request, () -> registrations.report(id, status, output), unknown("check", id));
    }

    static ConsulResponse unknown(String kind, String id) {
        // Clients look for the first words, and then register again.
        return ConsulResponse.text(404, "Unknown " + kind + " ID \"" + id + "\". This agent has no such registration.");
    }

    /** Completes a write, whose publication is empty if this agent does not have the instance. */
    private ConsulResponse finish(
            Request request, Supplier<Optional<CompletableFuture<Peer>>> change, ConsulResponse ifUnknown)
            throws InterruptedException {
        // Consul goes first, so that the mirror cannot undo the change.
        ConsulResponse reply = forward(request, ConsulResponse.OK);
        Optional<CompletableFuture<Peer>> publication = change.get();
        if (publication.isPresent()) {
            awaitVisible(publication.get());
        }
        if (oldConsul != null) {
            return reply;
        }
        // The change is kept for when the credential works again, but it has no effect until then.
        registry.requireAccepted();
        return publication.isPresent() ? reply : ifUnknown;
    }

    /** Returns the old Consul agent's response to the request, or the given one if there is no such agent. */
    private ConsulResponse forward(Request request, ConsulResponse withoutConsul) {
        if (oldConsul == null) {
            return withoutConsul;
        }
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        Stream.of("replace-existing-checks", "enable", "reason", "note")
                .filter(request::has)
                .forEach(name -> query.add(name + "=" + OldConsul.encode(request.value(name))));
        return oldConsul.write(OldConsul.encode(request.path()).replace("%2F", "/") + query, request.body());
    }

    private void awaitVisible(CompletableFuture<Peer> publication) throws InterruptedException {
        if (registry.isReachable()) {
            Peer stored = publication
                    .copy()
                    .completeOnTimeout(Peer.getDefaultInstance(), VISIBLE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            registry.awaitVisible(stored, VISIBLE_TIMEOUT);
        }
    }
}
