package io.omnirelay.cli.mesh.services;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.GetServiceRequest;
import io.meshkit.v1.GetServiceResponse;
import io.meshkit.v1.GetServiceStatusRequest;
import io.meshkit.v1.GetServiceStatusResponse;
import io.meshkit.v1.ListServicesRequest;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.ListOptions;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.ServiceTexts;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh services}: manages services, the names that xDS and DNS resolve to peers (service instances).
 * Every peer role is implicitly a service of the same name; an optional service record adds selection and routing
 * rules. The command also generates bootstrap files for xDS clients.
 */
@Manages(RecordGroup.SERVICES)
@Command(
        name = "services",
        description = "Manages services: the names that xDS and DNS resolve to peers.",
        footer = {
            "",
            "Every peer role is a service by default. A service record can select peers by label, split",
            "traffic between versions, prefer nearby peers, or route by shard."
        },
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ServicesCommand {
    private static final String NAME_HELP = "The service's name.";

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description =
                    "Shows all services (including peer roles), their clients, and any problems. With a name, it lists the clients by principal. DNS clients cannot be seen.")
    @IgnoredOptions("--consistency")
    int status(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "Show only this service.") @Nullable
                    String name) {
        try (Session session = mesh.sessionOfOneRegion().withCurrentMembers()) {
            GetServiceStatusResponse status = QuorumServiceStatus.fetch(
                    session, Texts.orEmpty(name), mesh.streams().err());
            mesh.print(status, () -> ServiceTexts.printStatus(status, mesh.streams()));
        }
        return 0;
    }

    @Command(
            description = "Shows the peers of a service in the order in which they are called.",
            footer = {
                "",
                "Peers that get no calls are listed too, with the reason under PRIORITY (leftOut in JSON).",
                "-o name omits them."
            })
    int resolve(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name, @Mixin ClientLocality locality) {
        return mesh.view(
                DiscoveryServiceGrpc.getResolveServiceMethod(),
                ResolveServiceRequest.newBuilder()
                        .setName(name)
                        .setRegion(locality.region)
                        .setZone(locality.zone)
                        .build(),
                response -> ServiceTexts.printEndpoints(response, mesh.streams()));
    }

    @Command(
            description = "Prints the bootstrap file that an xDS client needs to connect to this quorum.",
            footer = {
                "",
                "The file refers to the current context's credential, so run this with the client's own context.",
                "For envoy, it also writes SDS files, through which Envoy reloads a renewed certificate."
            })
    @IgnoredOptions({"--consistency", "--node"})
    int bootstrap(
            @Parameters(paramLabel = "CLIENT", description = "Client type: grpc-java, grpc (other languages) or envoy.")
                    String client,
            @Option(
                            names = "--id",
                            paramLabel = "NAME",
                            description = "The client's id, shown in status and logs. Default: CLIENT.")
                    @Nullable
                    String id,
            @Option(
                            names = "--sds-directory",
                            paramLabel = "DIR",
                            description = "For envoy: where to write its SDS files. Default: beside the certificate.")
                    @Nullable
                    Path sdsDirectory,
            @Mixin ClientLocality locality) {
        try (Session session = mesh.sessionOfOneRegion()) {
            mesh.streams()
                    .out()
                    .print(new XdsBootstrap(
                                    session.context(),
                                    id == null ? client : id,
                                    locality.region,
                                    locality.zone,
                                    sdsDirectory)
                            .generate(client));
        }
        return 0;
    }

    @Command(
            description = "Lists the services in order of name, including peer roles that have no service record.",
            footer = {"", "For scripts, -o json, yaml and name list only the records; services status has all services."
            })
    int list(@Mixin ListOptions list) {
        var method = DiscoveryServiceGrpc.getListServicesMethod();
        ListServicesRequest request = (ListServicesRequest) list.request();
        // Implicit services appear only in the plain table. They have no labels, so a selector excludes them too.
        if (!request.getLabelSelector().isEmpty()
                || mesh.global().format() != Format.TABLE
                || mesh.global().rows() == Streams.Rows.NAMES) {
            return list.run();
        }
        try (Session session = mesh.session()) {
            Map<String, Service> services = new TreeMap<>();
            if (session.rights().mayCall(method)) {
                session.visible()
                        .list(method, request, Service.class)
                        .limit(list.flags.limit)
                        .forEach(service -> services.put(service.getName(), service));
            }
            String searchText = request.getSearch().toLowerCase(Locale.ROOT);
            unlistedServices(session).stream()
                    .filter(service ->
                            service.getName().toLowerCase(Locale.ROOT).contains(searchText))
                    .forEach(service -> services.putIfAbsent(service.getName(), withRole(service)));
            RecordGroup.SERVICES
                    .table()
                    .print(services.values().stream().limit(list.flags.limit).toList(), mesh.streams());
        }
        return 0;
    }

    /** Only a stored record has metadata. Without one, the service is implicit and selects the role of its name. */
    private static Service withRole(Service service) {
        return service.hasMeta()
                ? service
                : service.toBuilder().setRole(service.getName()).build();
    }

    /**
     * Returns at least the services that the list of records lacks: peer roles, and records that the caller may only
     * resolve. On an error, prints a note and returns none.
     */
    private List<Service> unlistedServices(Session session) {
        try {
            if (!VisibleServices.mayReadAll(session)) {
                return VisibleServices.list(session);
            }
            return session
                    .call(
                            DiscoveryServiceGrpc.getGetServiceStatusMethod(),
                            GetServiceStatusRequest.getDefaultInstance())
                    .getServicesList()
                    .stream()
                    .filter(status -> !status.getHasRecord())
                    .map(status ->
                            Service.newBuilder().setName(status.getName()).build())
                    .toList();
        } catch (RegistryException e) {
            mesh.streams()
                    .note("services that exist only as peer roles are not shown: "
                            + e.detail().getMessage());
            return List.of();
        }
    }

    @Command(description = "Shows the record of a service, or the role that is the service without a record.")
    int get(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name) {
        try (Session session = mesh.session()) {
            GetServiceResponse response =
                    getOrResolve(session, name, mesh.global().readOptions());
            mesh.print(response, () -> mesh.printDetails(response.getService()));
            if (!response.getService().hasMeta()) {
                mesh.streams()
                        .note("this service is a peer role and has no record; to list its peers, run:"
                                + " omnirelay mesh services resolve " + name);
            }
        }
        return 0;
    }

    /** Returns the service's record. If there is none or it may not be read, resolves the name instead. */
    private static GetServiceResponse getOrResolve(Session session, String name, ReadOptions readOptions) {
        try {
            return session.client()
                    .call(
                            DiscoveryServiceGrpc.getGetServiceMethod(),
                            GetServiceRequest.newBuilder()
                                    .setRead(readOptions)
                                    .setName(name)
                                    .build(),
                            session.settings());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            ResolveServiceResponse resolution = session.client()
                    .call(
                            DiscoveryServiceGrpc.getResolveServiceMethod(),
                            ResolveServiceRequest.newBuilder()
                                    .setRead(readOptions)
                                    .setName(name)
                                    .build(),
                            session.settings());
            return GetServiceResponse.newBuilder()
                    .setService(withRole(resolution.getService()))
                    .setReadInfo(resolution.getReadInfo())
                    .build();
        }
    }

    @Command(
            description = "Creates or replaces a service. It refuses to reset settings that are not specified, unless"
                    + " --replace is set.")
    int put(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--role",
                            paramLabel = "ROLE",
                            description =
                                    "Select peers by this role. Repeatable with --selector. Default without --selector:"
                                            + " NAME.")
                    @Nullable
                    List<String> roles,
            @Option(
                            names = "--any-role",
                            description =
                                    "Let --selector match peers of every role. Whoever may register a peer can then"
                                            + " join.")
                    boolean anyRole,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        try (Session session = mesh.session()) {
            Service.Builder service = write.prepare(
                    session,
                    Service.newBuilder().setName(name),
                    record -> {
                        if (roles != null || anyRole) {
                            ServiceRestriction.selectRoles(record, Texts.orEmpty(roles), anyRole);
                        }
                    },
                    flags);
            // A service without a selector has the role of its name, and must keep it when it gets a selector.
            if (write.updated() instanceof Service before
                    && !ServiceRules.isOpen(before)
                    && ServiceRules.isOpen(service.build())) {
                ServiceRestriction.selectRoles(service, ServiceRules.roles(before), false);
            }
            write.send(session, service.build());
            // Warn if DNS or xDS cannot resolve a service with this name.
            ServiceRules.nameWarning(name).ifPresent(mesh.streams()::note);
            if (ServiceRules.isOpen(service.build())) {
                mesh.streams()
                        .note("a peer of any role can join this service if its labels match; limit that with --role");
            }
        }
        return 0;
    }

    @Command(description = "Limits which peers can join a service, and keeps its other fields.")
    int restrict(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin ServiceRestriction restriction,
            @Mixin MutationFlags flags) {
        restriction.requireAnyOption();
        try (Session session = mesh.session()) {
            GetServiceResponse current = getOrResolve(session, name, ReadOptions.getDefaultInstance());
            var method = DiscoveryServiceGrpc.getPutServiceMethod();
            PutServiceRequest request = PutServiceRequest.newBuilder()
                    .setService(restriction.applyTo(current.getService()))
                    .build();
            mesh.printMutation(
                    method,
                    session.call(
                            method,
                            request,
                            flags.optionsIfUnchanged(current.getService().getMeta())));
        }
        return 0;
    }

    static final class ClientLocality {
        @Option(names = "--region", paramLabel = "REGION", description = "The client's region.")
        String region = "";

        @Option(names = "--zone", paramLabel = "ZONE", description = "The client's zone.")
        String zone = "";
    }
}
