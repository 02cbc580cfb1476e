package io.omnirelay.cli.mesh.access;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.ServiceRules;
import io.meshkit.client.ClientContext;
import io.meshkit.options.Scope;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.meshkit.v1.Role;
import io.omnirelay.cli.common.ContextDirectory;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.doctor.IsolationChecks;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.TokenIssuer;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access grant}: sets up a team's access in one step. It creates the bindings for the chosen kind
 * of access, issues a token, and writes a directory with a client.yaml, the token and the CA certificate.
 *
 * <p>As in Kubernetes, a binding grants an access role to a principal. A peer is a registered service instance, and its
 * peer role (unrelated to access roles) says which service it provides. A worker is a peer that owns shards.
 */
@Command(
        name = "grant",
        description = {
            "Grants a team access: creates bindings, issues a token, and writes the connection files.",
            "Without --context-out, it issues no token. That is for a group, or a principal that signs in or has a JWT.",
            "--namespace, --cluster, --config and --lock each grant access separately. For finer control, use bindings"
                    + " create and tokens create."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class TeamCommand implements Callable<Integer> {
    /** The values of {@code --as}: the kinds of access, each with its role and default validity. */
    enum AccessKind {
        operator("mesh.operate", Duration.ofDays(30)),
        reader("mesh.read", Duration.ofDays(30)),
        ci("mesh.operate", Duration.ofHours(12)),
        auditor("auditor", Duration.ofDays(30)),
        worker("mesh.operate", Duration.ofDays(30)),
        service("mesh.operate", Duration.ofDays(30));

        private final String role;
        private final Duration lifetime;

        AccessKind(String role, Duration lifetime) {
            this.role = role;
            this.lifetime = lifetime;
        }
    }

    private static final Duration DEFAULT_LOCK_VALIDITY = Duration.ofDays(30);

    /** A role that may read who did what, but not the contents of records. */
    private static final Role AUDITOR = Role.newBuilder()
            .setName("auditor")
            .setDescription("reads the audit history, not what the records hold")
            .addPermissions(Permission.newBuilder()
                    .setScope(Scope.SCOPE_READ)
                    .addAllVerbs(List.of("CountAudit", "ListAuditHeads")))
            .build();

    @ParentCommand
    AccessCommand accessCommand;

    @Parameters(paramLabel = "PRINCIPAL", description = "The team's principal name, as shown in the audit history.")
    String principal;

    @Option(
            names = "--group",
            description = "PRINCIPAL is a group, such as jwt.corp:platform, whose members get the access.")
    boolean isGroup;

    @Option(names = "--allow-unknown-subject", description = "Proceed even if the name matches no user.")
    boolean allowUnknownSubject;

    @Option(
            names = "--as",
            paramLabel = "JOB",
            description =
                    "Kind of access: operator (mesh.operate), reader (mesh.read), ci (like operator, for 12h), auditor,"
                            + " worker (owns and routes to the shards of --namespace) or service (registers in --role,"
                            + " and discovers other services). Required unless --lock is the only access.")
    @Nullable
    AccessKind accessKind;

    @Mixin
    BindingScope scope = new BindingScope();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            split = ",",
            description = "The peer role in which a service registers. A worker needs it only if it also registers"
                    + " as a service.")
    @Nullable
    List<String> peerRoles;

    @Option(
            names = "--calls",
            paramLabel = "ROLE",
            split = ",",
            description = "The roles that a service or worker may discover besides its own. Default: all for a service,"
                    + " none for a worker.")
    @Nullable
    List<String> discoverableRoles;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            description =
                    "How long the access is valid: 1s to 366d. Default: 30d, or 12h for ci; unlimited without a token.")
    @Nullable
    String lifetime;

    @Option(
            names = "--renewable",
            description = "Let the token renew itself while it is in use, each time for the duration of --for."
                    + " Without --for, this is the default for a service, a worker, --lock alone, and a reader of"
                    + " only --config.")
    boolean renewable;

    @Option(
            names = "--replace",
            description = "Revoke the principal's earlier bindings, so that all of its tokens have only this access.")
    boolean replace;

    @Option(
            names = "--add",
            description = "Keep the principal's earlier bindings, so that all of its tokens have both. Without this or"
                    + " --replace, a principal that has other rights is refused.")
    boolean add;

    @Option(names = "--dry-run", description = "Show the bindings that would result, without changing anything.")
    boolean dryRun;

    @Option(
            names = "--context-out",
            paramLabel = "DIR",
            description = "Directory for client.yaml, the token and the CA certificate. Only the team should be"
                    + " able to read it.")
    @Nullable
    Path directory;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Reason for the change, recorded in the audit history.")
    String reason = "";

    @Option(names = "--ticket", paramLabel = "TICKET", description = "Change ticket, recorded in the audit history.")
    String ticket = "";

    @Override
    public Integer call() {
        checkOptions();
        Duration requested = lifetime == null ? null : OptionValues.duration("--for", lifetime);
        Streams streams = accessCommand.mesh.streams();
        try (Session session = accessCommand.mesh.session()) {
            List<Binding> templates = buildBindings();
            if (directory == null) {
                grantWithoutToken(session, templates, requested);
            } else {
                grantWithToken(
                        session,
                        templates,
                        requested,
                        directory.toAbsolutePath().normalize());
            }
            IsolationChecks.noteOpenServices(session, templates, streams::note);
        } catch (RegistryException e) {
            if (!e.detail().getField().equals("options.approvalId")) {
                throw e;
            }
            throw new RegistryException(e.detail().toBuilder()
                    .setHint(
                            "An approval is for one change. Use bindings create for each binding, and tokens create if you need a token, each with"
                                    + " --request-approval; see: omnirelay mesh access --help")
                    .build());
        }
        return 0;
    }

    private void grantWithToken(Session session, List<Binding> templates, @Nullable Duration requested, Path target) {
        Duration validity =
                requested != null ? requested : accessKind == null ? DEFAULT_LOCK_VALIDITY : accessKind.lifetime;
        Streams streams = accessCommand.mesh.streams();
        ClientContext adminContext =
                Session.load(ContextResolver.resolve(accessCommand.mesh.global().context(), streams)
                        .requireReadable());
        boolean isRenewable = shouldBeRenewable();
        requireWritable(target);
        requireNoOtherCredential(target, adminContext);
        // The expiry of a renewable token limits the access, so its bindings need none.
        List<Binding> rights = setRights(session, forPrincipal(session, templates, isRenewable ? null : validity));
        if (dryRun) {
            streams.out().println("dry run, " + principal + " would get a token, and have these bindings:");
        } else {
            AccessToken token = issueToken(session, validity, isRenewable, adminContext, target);
            streams.out()
                    .println(principal + " may connect until " + Timestamps.toString(token.getExpiresAt())
                            + ": omnirelay mesh whoami --context " + ShellWord.quote(target.toString()));
            streams.out().println(AccessTexts.describeRenewal(token));
        }
        RecordGroup.BINDINGS.table().print(rights, streams);
    }

    /** The issuer decides how long its people have access, so the bindings expire only with --for. */
    private void grantWithoutToken(Session session, List<Binding> templates, @Nullable Duration validity) {
        List<Binding> rights = setRights(session, forPrincipal(session, templates, validity));
        Streams streams = accessCommand.mesh.streams();
        streams.out()
                .println(Visible.escapeLine(
                        dryRun
                                ? "dry run, " + principal + " would have these bindings:"
                                : principal + " has these bindings:"));
        RecordGroup.BINDINGS.table().print(rights, streams);
        if (isGroup && !principal.contains(":")) {
            streams.note("only the registry's own tokens can be in " + principal
                    + ". The groups of people who sign in have a prefix, which omnirelay mesh whoami shows");
        } else if (!isGroup && principal.contains("@")) {
            streams.note(
                    "a principal is usually not an e-mail address. Compare it with what omnirelay mesh whoami shows for that person");
        }
    }

    /**
     * Creates the bindings, and revokes the earlier ones for {@code --replace}. This precedes the token, so that a
     * failure leaves no credential with more rights than were meant.
     *
     * @return all bindings that the principal has afterwards
     */
    private List<Binding> setRights(Session session, List<Binding> bindings) {
        Streams streams = accessCommand.mesh.streams();
        EarlierBindings earlier = EarlierBindings.find(session, principal, isGroup, bindings, !add, streams);
        if (!replace && !add) {
            earlier.requireNoOtherRights(principal);
        } else if (replace) {
            BulkChange.announce(
                    BulkChange.count(earlier.all().size(), "earlier binding") + " of " + principal, streams);
        }
        List<Binding> rights = new ArrayList<>(grant(session, bindings));
        EarlierBindings remaining = earlier.without(rights);
        if (replace) {
            remaining.revoke(options());
            return rights;
        }
        if (directory == null) {
            // No token limits the access, so an earlier binding would outlast a shorter --for.
            EarlierBindings repeated = remaining.repeated();
            repeated.revoke(options());
            remaining = remaining.without(repeated.all());
        }
        rights.addAll(remaining.all());
        return rights;
    }

    /** Issues the token and writes the connection files. If that fails, the token is revoked. */
    private AccessToken issueToken(
            Session session, Duration validity, boolean isRenewable, ClientContext adminContext, Path target) {
        IssueTokenResponse response = session.call(
                AccessServiceGrpc.getIssueTokenMethod(),
                IssueTokenRequest.newBuilder()
                        .setPrincipal(principal)
                        .setTtl(Durations.fromMillis(validity.toMillis()))
                        .setRenewable(isRenewable)
                        .setDescription(
                                PrincipalAccess.GRANT_MARKER + (accessKind == null ? " --lock" : " --as " + accessKind))
                        .build(),
                options());
        try {
            writeConnectionFiles(target, adminContext, response.getSecret());
        } catch (IOException e) {
            session.call(
                    AccessServiceGrpc.getRevokeTokenMethod(),
                    RevokeTokenRequest.newBuilder()
                            .setId(response.getToken().getId())
                            .build(),
                    TokenIssuer.REVOKE_OPTIONS);
            throw contextNotWritable(target, e);
        }
        return response.getToken();
    }

    private boolean shouldBeRenewable() {
        if (renewable) {
            return true;
        }
        boolean readsConfig = accessKind == AccessKind.reader
                && scope.configs != null
                && scope.namespaces == null
                && scope.clusters == null;
        return lifetime == null && (accessKind == null || isApplication() || readsConfig);
    }

    private MutationOptions options() {
        return MutationOptions.newBuilder()
                .setReason(reason)
                .setChangeTicket(ticket)
                .setDryRun(dryRun)
                .build();
    }

    private void requireWritable(Path target) {
        try {
            ContextDirectory.checkWritable(target);
        } catch (IOException e) {
            throw contextNotWritable(target, e);
        }
    }

    /** A repeated grant may replace the principal's own token, but nothing else. */
    private void requireNoOtherCredential(Path target, ClientContext adminContext) {
        boolean isOther = Files.exists(target.resolve("token")) || Files.exists(target.resolve("ca.pem"));
        if (Files.exists(target.resolve("client.yaml"))) {
            ClientContext existing = ClientContext.load(target);
            isOther = existing.certificate() != null
                    || !existing.name().equals(principal)
                    || !existing.clusterId().equals(adminContext.clusterId());
        }
        if (isOther) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    target + " holds a credential other than that of " + principal + " for this quorum",
                    "Specify a new directory with --context-out.");
        }
    }

    /** Writes client.yaml last, so that it never refers to missing files. */
    private void writeConnectionFiles(Path target, ClientContext adminContext, String secret) throws IOException {
        Path adminCa = adminContext.ca();
        Path ca = adminCa == null ? null : target.resolve("ca.pem");
        Path token = target.resolve("token");
        SecretFiles.createDirectories(target);
        if (ca != null && adminCa != null) {
            SecretFiles.write(ca, certificatesOf(adminCa));
        }
        SecretFiles.write(token, secret + "\n");
        ClientContext teamContext = new ClientContext(
                principal,
                adminContext.clusterId(),
                adminContext.endpoints(),
                ca,
                null,
                null,
                token,
                adminContext.transport());
        SecretFiles.write(target.resolve("client.yaml"), teamContext.toYaml(target));
    }

    /** Returns only the certificates of a PEM file, without any private key. */
    private static String certificatesOf(Path file) throws IOException {
        try {
            return Pem.certificates(TextFiles.readPem(file)).stream()
                    .map(Pem::encode)
                    .collect(Collectors.joining());
        } catch (CertificateException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private boolean isApplication() {
        return accessKind == AccessKind.worker || accessKind == AccessKind.service;
    }

    private void checkOptions() {
        if (isGroup && directory != null) {
            throw OptionValues.conflict("--group", "--context-out");
        }
        // Names from other issuers have a prefix, so any other name needs a token of the registry.
        if (directory == null && (renewable || (!isGroup && !principal.contains(":")))) {
            throw OptionValues.missing(
                    "--context-out",
                    "the principal that omnirelay mesh whoami shows, if this is someone who signs in. Otherwise, specify the directory for the token of "
                            + principal);
        }
        if (replace && add) {
            throw OptionValues.conflict("--replace", "--add");
        }
        boolean onlyLocks =
                scope.locks != null && scope.namespaces == null && scope.clusters == null && scope.configs == null;
        if (accessKind == null && !onlyLocks) {
            throw RegistryException.invalid(
                    "--as is missing",
                    "Specify the kind of access with --as (operator, reader, ci, auditor, worker or service), or grant"
                            + " only locks with --lock.");
        }
        if (accessKind == AccessKind.auditor && scope.locks != null) {
            throw RegistryException.invalid(
                    "--lock cannot be used with --as auditor",
                    "To let the team see who holds a lock, use --as reader.");
        }
        if (accessKind == AccessKind.auditor && scope.hasAllConfigs()) {
            throw BindingScope.configPatternWithoutPrefix();
        }
        if (!isApplication() && (peerRoles != null || discoverableRoles != null)) {
            throw RegistryException.invalid(
                    "--role and --calls require --as service or --as worker", "Remove these options, or change --as.");
        }
        if (accessKind == AccessKind.worker && scope.namespaces == null) {
            throw RegistryException.invalid(
                    "--as worker needs --namespace", "Specify the namespace whose shards the worker owns.");
        }
        if (accessKind == AccessKind.service && peerRoles == null) {
            throw RegistryException.invalid(
                    "--as service needs --role", "Specify the peer role in which the service registers.");
        }
        if (accessKind == AccessKind.service && scope.namespaces != null) {
            throw RegistryException.invalid(
                    "--namespace cannot be used with --as service",
                    "For a service that owns shards, use --as worker with --role and --namespace.");
        }
        if (isApplication() && scope.clusters != null) {
            throw RegistryException.invalid(
                    "--cluster cannot be used with --as service or --as worker",
                    "To limit access to a cluster, use: omnirelay mesh access bindings create --principal NAME --role"
                            + " ROLE --cluster ID");
        }
    }

    private List<Binding> buildBindings() {
        if (accessKind == null) {
            return List.of(TeamBindings.acquireLocks(Texts.orEmpty(scope.locks)));
        }
        if (isApplication()) {
            return applicationBindings();
        }
        List<Binding> bindings = new ArrayList<>(TeamBindings.forScope(accessKind.role, scope));
        // A namespace binding covers the shards but not their workers, which need separate bindings.
        if (scope.namespaces != null && accessKind != AccessKind.auditor) {
            bindings.add(TeamBindings.discoverWorkers());
            if (accessKind != AccessKind.reader) {
                bindings.add(TeamBindings.registerWorkers(scope.namespaces));
            }
        }
        return bindings;
    }

    private List<Binding> applicationBindings() {
        List<Binding> bindings = new ArrayList<>();
        if (scope.namespaces != null) {
            bindings.add(TeamBindings.ownShards(scope.namespaces));
            bindings.add(
                    peerRoles == null
                            ? TeamBindings.registerWorkers(scope.namespaces)
                            : TeamBindings.register(peerRoles));
            bindings.add(TeamBindings.discoverWorkers());
        } else {
            bindings.add(TeamBindings.register(Texts.orEmpty(peerRoles)));
        }
        List<String> visibleRoles = Stream.concat(
                        Texts.orEmpty(peerRoles).stream(), Texts.orEmpty(discoverableRoles).stream())
                .distinct()
                .toList();
        if (accessKind == AccessKind.service && discoverableRoles == null) {
            bindings.add(TeamBindings.discoverAllRoles());
        } else if (!visibleRoles.isEmpty()) {
            bindings.add(TeamBindings.discover(visibleRoles));
        }
        if (scope.configs != null) {
            bindings.add(TeamBindings.readConfig(scope.hasAllConfigs() ? List.of() : scope.configs));
        }
        if (scope.locks != null) {
            bindings.add(TeamBindings.acquireLocks(scope.locks));
        }
        return bindings;
    }

    private List<Binding> forPrincipal(Session session, List<Binding> templates, @Nullable Duration validity) {
        Binding.Builder commonFields = isGroup
                ? Binding.newBuilder().setGroup(principal)
                : Binding.newBuilder().setPrincipal(principal);
        if (validity != null) {
            commonFields.setExpiresAt(session.clock().fromNow(validity));
        }
        return templates.stream()
                .map(template ->
                        template.toBuilder().mergeFrom(commonFields.build()).build())
                .toList();
    }

    /** Returns the bindings with their ids. */
    private List<Binding> grant(Session session, List<Binding> bindings) {
        if (accessKind == AccessKind.auditor) {
            session.call(
                    AccessServiceGrpc.getPutRoleMethod(),
                    PutRoleRequest.newBuilder().setRole(AUDITOR).build(),
                    options());
            if (dryRun) {
                // The registry would refuse them if the role does not exist yet.
                return bindings;
            }
        }
        // A principal that gets a token matches somebody. The registry may refuse a binding for peer roles,
        // so that comes first.
        return bindings.stream()
                .sorted(Comparator.comparing(binding -> !ServiceRules.limitsPeerRoles(binding)))
                .map(binding -> GrantAccessRequest.newBuilder()
                        .setBinding(binding)
                        .setAllowUnknownSubject(directory != null || allowUnknownSubject)
                        .build())
                .map(request -> {
                    var response = session.call(AccessServiceGrpc.getGrantAccessMethod(), request, options());
                    MeshCommand.printRequirements(response.getResult(), accessCommand.mesh.streams());
                    return response.getBinding();
                })
                .toList();
    }

    private static RegistryException contextNotWritable(Path directory, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write to " + directory + ": " + FileErrors.reason(cause),
                "Specify a writable directory with --context-out.",
                cause);
    }
}
