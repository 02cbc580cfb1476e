package io.omnirelay.cli.mesh.access;

import com.google.protobuf.Message;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.IssueTokenResponse;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.MakeTokenRenewableRequest;
import io.meshkit.v1.RenewTokenRequest;
import io.meshkit.v1.RevokeTokenBatchRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.ListOptions;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RevocationReach.Target;
import io.omnirelay.cli.mesh.TokenIssuer;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordDescriptor;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Format;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access tokens}: lists, issues, renews and revokes the bearer tokens with which clients
 * authenticate. A token identifies a principal (a user or service), whose permissions come from bindings, which grant
 * roles to principals or groups.
 */
@Manages(RecordGroup.TOKENS)
@Command(
        name = "tokens",
        description = "Manages the bearer tokens that the registry issues.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class TokensCommand {
    private static final String ID_HELP = "The token's id as shown in the list, not its secret.";

    @ParentCommand
    AccessCommand access;

    @Command(description = "Lists tokens in order of id, without their secrets.")
    int list(
            @Mixin ListOptions list,
            @Option(
                            names = "--expiring-within",
                            paramLabel = "TIME",
                            description = "Only valid tokens that expire within this duration, for example 7d.")
                    @Nullable
                    String expiringWithin,
            @Option(
                            names = "--ending",
                            paramLabel = "TIME",
                            description =
                                    "Only tokens that expire before this time, including expired ones: 14d (from now)"
                                            + " or 2027-01-31T12:00:00Z.")
                    @Nullable
                    String expiresBefore,
            @Option(
                            names = "--unused-for",
                            paramLabel = "TIME",
                            description =
                                    "Only tokens that are older than this duration and were not used during it, for"
                                            + " example 30d.")
                    @Nullable
                    String unusedFor) {
        ListTokensRequest.Builder request = ((ListTokensRequest) list.request()).toBuilder();
        if (expiringWithin != null && expiresBefore != null) {
            throw OptionValues.conflict("--ending", "--expiring-within");
        }
        Duration expiryWindow =
                expiringWithin == null ? null : OptionValues.duration("--expiring-within", expiringWithin);
        Duration idlePeriod = unusedFor == null ? null : OptionValues.duration("--unused-for", unusedFor);
        try (Session session = access.mesh.session()) {
            if (expiryWindow != null) {
                request.setExpiresAfter(session.clock().fromNow(Duration.ZERO))
                        .setExpiresBefore(session.clock().fromNow(expiryWindow));
            }
            if (expiresBefore != null) {
                request.setExpiresBefore(session.clock().parseFutureTime("--ending", expiresBefore));
            }
            if (idlePeriod != null) {
                request.setUnusedSince(session.clock().fromNow(idlePeriod.negated()));
            }
            access.mesh.list(
                    session,
                    AccessServiceGrpc.getListTokensMethod(),
                    request.build(),
                    Message.class,
                    RecordGroup.TOKENS.table(),
                    list.flags);
        }
        return 0;
    }

    @Command(
            name = "create",
            description = {
                "Issues a token. Its secret is printed only once.",
                "The token has the permissions bound to its principal and groups; see bindings create."
            })
    int issue(
            @Parameters(paramLabel = "PRINCIPAL", description = "The principal that the token authenticates as.")
                    String principal,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            split = ",",
                            description = "A group that the token's bearer belongs to. Repeatable.")
                    @Nullable
                    List<String> groups,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            description = "Lifetime of the token: 1s to 366d. Default: 30d.")
                    @Nullable
                    String ttl,
            @Option(
                            names = "--batch",
                            paramLabel = "ID",
                            description = "Batch name; the tokens of a batch can be revoked together.")
                    @Nullable
                    String batch,
            @Option(
                            names = "--scope-max",
                            paramLabel = "SCOPE",
                            description =
                                    "The widest scope that the token may use, regardless of its principal's bindings,"
                                            + " for example mesh.read. Default: no extra limit.")
                    @Nullable
                    String scopeMax,
            @Option(names = "--renewable", description = "Let the token renew itself, each time for its lifetime.")
                    boolean renewable,
            @Option(names = "--description", paramLabel = "TEXT") @Nullable String description,
            @Option(names = "--secret-only", description = "Print only the secret, for a file or a pipe.")
                    boolean secretOnly,
            @Mixin MutationFlags flags) {
        TokenIssuer.checkOptions(secretOnly, flags);
        IssueTokenRequest.Builder request = IssueTokenRequest.newBuilder()
                .setPrincipal(principal)
                .addAllGroups(Texts.orEmpty(groups))
                .setBatchId(Texts.orEmpty(batch))
                .setRenewable(renewable)
                .setDescription(Texts.orEmpty(description));
        if (ttl != null) {
            request.setTtl(Texts.duration("--ttl", ttl));
        }
        if (scopeMax != null) {
            request.setScopeMaxValue(AccessTexts.parseScope(scopeMax));
        }

        return new TokenIssuer<>(
                        access.mesh,
                        (IssueTokenResponse issueResponse) ->
                                "token " + issueResponse.getToken().getId(),
                        IssueTokenResponse::getSecret,
                        IssueTokenResponse::getResult,
                        TokensCommand::revokeUndelivered)
                .issue(AccessServiceGrpc.getIssueTokenMethod(), request.build(), secretOnly, flags);
    }

    private static void revokeUndelivered(Session session, IssueTokenResponse issueResponse) {
        session.call(
                AccessServiceGrpc.getRevokeTokenMethod(),
                RevokeTokenRequest.newBuilder()
                        .setId(issueResponse.getToken().getId())
                        .build(),
                TokenIssuer.REVOKE_OPTIONS);
    }

    @Command(
            description = {
                "Extends the renewable token that this command authenticates with. Its secret stays the same.",
                "Run it daily for clients that do not renew their token themselves."
            })
    int renew(@Mixin MutationFlags flags) {
        return access.mesh.mutate(
                AccessServiceGrpc.getRenewTokenMethod(), RenewTokenRequest.getDefaultInstance(), flags);
    }

    @Command(
            name = "make-renewable",
            description = {
                "Lets an existing token renew itself, until it is revoked.",
                "If access grant issued the token, this also removes the expiry of that grant's bindings."
            })
    int makeRenewable(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Option(
                            names = "--ttl",
                            paramLabel = "TIME",
                            description = "Lifetime after each renewal: 1s to 366d. Default: its original lifetime.")
                    @Nullable
                    String ttl,
            @Mixin MutationFlags flags) {
        MakeTokenRenewableRequest.Builder request =
                MakeTokenRenewableRequest.newBuilder().setId(id);
        if (ttl != null) {
            request.setRenewalPeriod(Texts.duration("--ttl", ttl));
        }
        return access.mesh.mutate(
                AccessServiceGrpc.getMakeTokenRenewableMethod(),
                request.build(),
                flags,
                response -> new PrincipalAccess(access.mesh).removeBindingExpiry(response.getToken(), flags));
    }

    @Command(name = "delete", description = "Revokes a token immediately on every node.")
    int revoke(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Option(names = "--force", description = RecordDescriptor.FORCE_HELP) boolean force,
            @Mixin MutationFlags flags) {
        flags.confirm("revoke", id, access.mesh.streams());
        return access.mesh.revokeCredentials(
                AccessServiceGrpc.getRevokeTokenMethod(),
                RevokeTokenRequest.newBuilder().setId(id).setForce(force).build(),
                flags,
                (response, reach) -> reach.warn(Target.ONE_CREDENTIAL, "access tokens delete", id));
    }

    @Command(
            name = "revoke-batch",
            description = "Revokes all tokens of a batch in one revision.",
            footer = {"", BulkChange.IDEMPOTENT_HELP})
    int revokeBatch(
            @Parameters(paramLabel = "BATCH", description = "The batch name that was used with issue --batch.")
                    String batch,
            @Option(names = "--force", description = RecordDescriptor.FORCE_HELP) boolean force,
            @Mixin MutationFlags flags) {
        ListTokensRequest ofBatch =
                ListTokensRequest.newBuilder().setBatchId(batch).build();
        BulkChange.countAndAnnounce(
                access.mesh,
                session -> BulkChange.count(
                                session.client().access().tokens(ofBatch).count(), "token") + " of the batch " + batch);
        flags.confirm("revoke", batch, access.mesh.streams());
        return access.mesh.revokeCredentials(
                AccessServiceGrpc.getRevokeTokenBatchMethod(),
                RevokeTokenBatchRequest.newBuilder()
                        .setBatchId(batch)
                        .setForce(force)
                        .build(),
                flags,
                (response, reach) -> {
                    if (access.mesh.global().format() == Format.TABLE) {
                        access.mesh.streams().out().println("tokens of the batch: " + response.getRevoked());
                    }
                    BulkChange.noteIfNone(response.getRevoked(), "tokens of the batch " + batch, access.mesh.streams());
                    reach.warn(Target.MATCHING_CREDENTIALS, "access tokens revoke-batch", batch);
                });
    }
}
