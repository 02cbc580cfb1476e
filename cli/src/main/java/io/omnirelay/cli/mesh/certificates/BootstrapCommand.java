package io.omnirelay.cli.mesh.certificates;

import com.google.protobuf.ByteString;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.GetCertificateRequest;
import io.meshkit.v1.GetCertificateResponse;
import io.meshkit.v1.GetJoinTokenRequest;
import io.meshkit.v1.GetJoinTokenResponse;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueJoinTokenResponse;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.ListJoinTokensRequest;
import io.meshkit.v1.MemberIdentity;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RevokeJoinTokenBatchRequest;
import io.meshkit.v1.RevokeJoinTokenRequest;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.cli.common.Hosts;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RevocationReach.Target;
import io.omnirelay.cli.mesh.TokenIssuer;
import io.omnirelay.cli.mesh.tables.BootstrapTexts;
import io.omnirelay.cli.output.Format;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh bootstrap}: manages join tokens, and lists the certificates issued for them. A join token is a
 * secret that a new workload (an application process) or a new Raft member exchanges for a certificate, like a kubeadm
 * bootstrap token.
 */
@Command(
        name = "bootstrap",
        description = "Manages join tokens and certificates for workloads and new members.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class BootstrapCommand {
    private static final String ID_HELP = "The token's id as shown in the list, not its secret.";

    @ParentCommand
    MeshCommand mesh;

    /** The options that define the identity for which a join token issues certificates: a workload or a member. */
    static final class IdentityOptions {
        @Option(names = "--role", paramLabel = "ROLE", description = "The workload's role, for example gateway.")
        @Nullable
        String role;

        @Option(
                names = "--member",
                paramLabel = "NODE",
                description = "Issue the token for a new quorum member with this node id, instead of a workload.")
        @Nullable
        String member;

        @Option(
                names = "--host",
                paramLabel = "HOST",
                split = ",",
                description = "With --member: the member's host names and addresses (1 to 8).")
        @Nullable
        List<String> hosts;

        @Option(names = "--peer", paramLabel = "ID", description = "The only workload that may join. Default: any.")
        @Nullable
        String peer;

        @Option(
                names = "--spiffe-id",
                paramLabel = "ID",
                description =
                        "SPIFFE id of the certificates, in full or as a path; a trailing /* matches any one segment."
                                + " Default: workload/ROLE/PEER, or workload/ROLE/* without --peer.")
        @Nullable
        String spiffeId;

        @Option(names = "--cluster", paramLabel = "ID", description = "The cluster that the workload belongs to.")
        String cluster = "";

        @Option(
                names = "--environment",
                paramLabel = "NAME",
                description = "The workload's environment, for example production.")
        String environment = "";

        @Option(
                names = "--label",
                paramLabel = "KEY=VALUE",
                description = "Label to set on each certificate. Repeatable.")
        @Nullable
        Map<String, String> labels;

        IssueJoinTokenRequest.Builder request() {
            return IssueJoinTokenRequest.newBuilder(member == null ? workloadRequest() : memberRequest(member))
                    .setClusterId(cluster)
                    .setEnvironment(environment)
                    .putAllLabels(labels == null ? Map.of() : labels);
        }

        private IssueJoinTokenRequest workloadRequest() {
            if (role == null) {
                throw OptionValues.missing("--role", "--role for a workload, or --member for a member");
            }
            if (hosts != null) {
                throw OptionValues.requires("--host", "--member");
            }
            if (spiffeId != null && peer != null) {
                throw OptionValues.conflict("--peer", "--spiffe-id");
            }
            return IssueJoinTokenRequest.newBuilder()
                    .setRole(role)
                    .setSpiffeId(spiffeId != null ? spiffeId : "workload/" + role + "/" + (peer == null ? "*" : peer))
                    .build();
        }

        private IssueJoinTokenRequest memberRequest(String node) {
            if (role != null || peer != null || spiffeId != null) {
                throw RegistryException.invalid(
                        "--member cannot be used with --role, --peer or --spiffe-id",
                        "Specify --member for a quorum member, or the other options for a workload.");
            }
            if (hosts == null) {
                throw OptionValues.missing("--host", "the member's host names and addresses with --host");
            }
            return IssueJoinTokenRequest.newBuilder()
                    .setMember(MemberIdentity.newBuilder().setNode(node).addAllHosts(Hosts.canonical(hosts)))
                    .build();
        }
    }

    /** The options that limit a join token's uses and lifetime, and name what its bearer must attest. */
    static final class LimitOptions {
        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "How many times the token can be used, 1 to 10000. Default: 1.")
        int uses = 1;

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "Lifetime of the join token: 1s to 30d. Default: 1h.")
        @Nullable
        String ttl;

        @Option(
                names = "--certificate-lifetime",
                paramLabel = "TIME",
                description = "Maximum lifetime of a certificate, 1m to 90d. Default: 24h, or 90d for a member.")
        @Nullable
        String certificateLifetime;

        @Option(
                names = "--batch",
                paramLabel = "ID",
                description = "Batch name; the tokens of a batch can be revoked together.")
        String batch = "";

        @Option(
                names = "--expect",
                paramLabel = "FACT=VALUE",
                description = "A fact that the workload must attest, for example host=edge-7. Repeatable.")
        @Nullable
        Map<String, String> expectedFacts;

        @Option(
                names = "--expect-key",
                paramLabel = "SHA256",
                description =
                        "The key that the workload must prove it holds, as the SHA-256 of its SubjectPublicKeyInfo.")
        @Nullable
        String expectedKeySha256;
    }

    @Command(
            name = "issue-token",
            description = {
                "Issues a join token. Its secret is printed only once.",
                "A workload exchanges the token for a certificate, which has the permissions bound to its SPIFFE id;"
                        + " see access bindings create.",
                "With --member, the token is for a single use by omnirelay quorum join. It does not add the member; use"
                        + " quorum members add for that."
            })
    int issueToken(
            @Mixin IdentityOptions identity,
            @Mixin LimitOptions limits,
            @Option(names = "--description", paramLabel = "TEXT") @Nullable String description,
            @Option(names = "--secret-only", description = "Print only the secret, for a file or a pipe.")
                    boolean secretOnly,
            @Mixin MutationFlags flags) {
        TokenIssuer.checkOptions(secretOnly, flags);
        if (limits.uses < 1) {
            // The API reads 0 as unset and defaults it to 1, so reject it here.
            throw OptionValues.invalid("--uses", Integer.toString(limits.uses), "a number from 1 to 10000");
        }
        IssueJoinTokenRequest.Builder request = identity.request()
                .setUsesMax(limits.uses)
                .setBatchId(limits.batch)
                .setDescription(Texts.orEmpty(description));
        if (limits.ttl != null) {
            request.setTtl(Texts.duration("--ttl", limits.ttl));
        }
        if (limits.certificateLifetime != null) {
            request.setCertificateLifetimeMax(Texts.duration("--certificate-lifetime", limits.certificateLifetime));
        }
        if (limits.expectedFacts != null) {
            request.getExpectedBuilder().putAllFacts(limits.expectedFacts);
        }
        if (limits.expectedKeySha256 != null) {
            request.getExpectedBuilder().setPublicKeySha256(parseSha256(limits.expectedKeySha256));
        }
        return new TokenIssuer<>(
                        mesh,
                        (IssueJoinTokenResponse issueResponse) ->
                                "join token " + issueResponse.getJoinToken().getId(),
                        IssueJoinTokenResponse::getSecret,
                        IssueJoinTokenResponse::getResult,
                        BootstrapCommand::revokeUndelivered)
                .issue(BootstrapServiceGrpc.getIssueJoinTokenMethod(), request.build(), secretOnly, flags);
    }

    private static void revokeUndelivered(Session session, IssueJoinTokenResponse issueResponse) {
        session.call(
                BootstrapServiceGrpc.getRevokeJoinTokenMethod(),
                RevokeJoinTokenRequest.newBuilder()
                        .setId(issueResponse.getJoinToken().getId())
                        .build(),
                TokenIssuer.REVOKE_OPTIONS);
    }

    private static ByteString parseSha256(String hex) {
        try {
            return ByteString.copyFrom(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw OptionValues.invalid("--expect-key", hex, "64 hex digits");
        }
    }

    @Command(
            description = {
                "Lists join tokens in order of id, without their secrets.",
                "Tokens that are no longer usable stay listed for a day."
            })
    int tokens(
            @Mixin ListFlags flags,
            @Option(names = "--role", paramLabel = "ROLE", description = "Filter by role (exact match).") @Nullable
                    String role,
            @Option(names = "--batch", paramLabel = "ID", description = "Filter by batch (exact match).") @Nullable
                    String batch,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description = "Filter by a substring of the id or the SPIFFE id.")
                    @Nullable
                    String search) {
        try (Session session = mesh.session()) {
            mesh.list(
                    session,
                    BootstrapServiceGrpc.getListJoinTokensMethod(),
                    ListJoinTokensRequest.newBuilder()
                            .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                            .setRole(Texts.orEmpty(role))
                            .setBatchId(Texts.orEmpty(batch))
                            .setSearch(Texts.orEmpty(search))
                            .build(),
                    JoinToken.class,
                    BootstrapTexts.tokens(session.clock()::nowMs),
                    flags);
        }
        return 0;
    }

    @Command(description = "Shows one join token, without its secret.")
    int token(@Parameters(paramLabel = "ID", description = ID_HELP) String id) {
        return mesh.show(
                BootstrapServiceGrpc.getGetJoinTokenMethod(),
                GetJoinTokenRequest.newBuilder().setId(id).build(),
                GetJoinTokenResponse::getJoinToken);
    }

    @Command(
            name = "revoke-token",
            description = {
                "Revokes a join token, or a whole batch in one revision, immediately on every node.",
                "Certificates issued with it stay valid, but those of a revoked batch cannot be renewed. See"
                        + " revoke-certificate."
            },
            footer = {"", "With --batch: " + BulkChange.IDEMPOTENT_HELP})
    int revokeToken(
            @Parameters(paramLabel = "ID", arity = "0..1", description = ID_HELP) @Nullable String id,
            @Option(names = "--batch", paramLabel = "ID", description = "Revoke all tokens of this batch instead.")
                    @Nullable
                    String batch,
            @Mixin MutationFlags flags) {
        if (id != null && batch == null) {
            return mesh.mutate(
                    BootstrapServiceGrpc.getRevokeJoinTokenMethod(),
                    RevokeJoinTokenRequest.newBuilder().setId(id).build(),
                    flags,
                    "revoke",
                    id);
        }
        if (id != null || batch == null) {
            throw RegistryException.invalid(
                    "exactly one of ID and --batch is required",
                    "Specify either a token's id or --batch. To list the tokens, run: omnirelay mesh bootstrap tokens");
        }
        BulkChange.countAndAnnounce(mesh, session -> countJoinTokens(session, batch) + " of the batch " + batch);
        flags.confirm("revoke", batch, mesh.streams());
        return mesh.revokeCredentials(
                BootstrapServiceGrpc.getRevokeJoinTokenBatchMethod(),
                RevokeJoinTokenBatchRequest.newBuilder().setBatchId(batch).build(),
                flags,
                (response, reach) -> {
                    if (mesh.global().format() == Format.TABLE) {
                        mesh.streams().out().println("tokens of the batch: " + response.getRevoked());
                    }
                    BulkChange.noteIfNone(
                            response.getRevoked(), "join tokens to revoke in the batch " + batch, mesh.streams());
                    reach.warn(Target.JOIN_TOKENS, "bootstrap revoke-token --batch", batch);
                });
    }

    /** Returns a text with the number of the batch's join tokens that are not revoked yet. */
    static String countJoinTokens(Session session, String batch) {
        long count = session.client()
                .bootstrap()
                .tokens(ListJoinTokensRequest.newBuilder().setBatchId(batch).build())
                .filter(token -> !token.hasRevokedAt())
                .count();
        return BulkChange.count(count, "join token");
    }

    @Command(description = "Lists the certificates issued for join tokens, in order of serial number.")
    int certificates(
            @Mixin ListFlags flags,
            @Option(names = "--spiffe-id", paramLabel = "ID", description = "Filter by SPIFFE id (exact match).")
                    @Nullable
                    String spiffeId,
            @Option(
                            names = "--token",
                            paramLabel = "ID",
                            description = "Only certificates issued with this join token.")
                    @Nullable
                    String token,
            @Option(
                            names = "--batch",
                            paramLabel = "ID",
                            description = "Only certificates issued with tokens of this batch.")
                    @Nullable
                    String batch,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description = "Filter by a substring of the serial number or SPIFFE id.")
                    @Nullable
                    String search) {
        try (Session session = mesh.session()) {
            mesh.list(
                    session,
                    BootstrapServiceGrpc.getListCertificatesMethod(),
                    ListCertificatesRequest.newBuilder()
                            .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                            .setSpiffeId(Texts.orEmpty(spiffeId))
                            .setTokenId(Texts.orEmpty(token))
                            .setBatchId(Texts.orEmpty(batch))
                            .setSearch(Texts.orEmpty(search))
                            .build(),
                    WorkloadCertificate.class,
                    BootstrapTexts.certificates(session.clock()::nowMs),
                    flags);
        }
        return 0;
    }

    @Command(description = "Shows one certificate: its holder, its join token, and the attested facts.")
    int certificate(
            @Parameters(paramLabel = "SERIAL", description = "Serial number, in lower-case hexadecimal.")
                    String serial) {
        return mesh.show(
                BootstrapServiceGrpc.getGetCertificateMethod(),
                GetCertificateRequest.newBuilder().setSerial(serial).build(),
                GetCertificateResponse::getCertificate);
    }
}
