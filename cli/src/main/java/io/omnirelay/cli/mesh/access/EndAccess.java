package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListCertificatesRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.RevokeTokenRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RevocationReach;
import io.omnirelay.cli.output.Streams;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code mesh access end}: revokes a principal's bindings, certificates and tokens. It also blocks a principal that has
 * credentials which the registry cannot revoke, because its groups may give it rights.
 */
final class EndAccess {
    private static final String NAME_HINT = "A person from an issuer is jwt.NAME:SUBJECT or jwt:SUBJECT, not a display"
            + " name such as an email address, and a workload is its full SPIFFE id (spiffe://...). The output of"
            + " omnirelay mesh audit list shows each principal after its display name.";

    private final MeshCommand mesh;
    private final String principal;
    private final boolean force;
    private final MutationFlags flags;

    /** These are several mutations, which cannot share a request id. */
    private final MutationOptions options;

    /** Whether a credential or the audit history shows that a caller has this name. A binding can name anything. */
    private boolean isKnownCaller;

    EndAccess(MeshCommand mesh, String principal, boolean force, MutationFlags flags) {
        this.mesh = mesh;
        this.principal = principal;
        this.force = force;
        this.flags = flags;
        this.options = flags.options().toBuilder().clearRequestId().build();
    }

    int run() {
        Streams streams = mesh.streams();
        BulkChange.countAndAnnounce(mesh, this::describeAccess);
        flags.confirm("revoke all access of", principal, streams);
        // Bindings are revoked at the primary region, and credentials in the selected one.
        try (Session session = mesh.session();
                Session home = session.withEndpoints(session.context().endpoints())) {
            RevocationReach reach = new RevocationReach(home, streams);
            String ownToken = home.client().quorum().whoAmI().getCredentialId();
            int bindingCount = 0;
            RegistryException bindingFailure = null;
            try {
                for (Binding binding : grantedBindings(session)) {
                    session.call(
                            AccessServiceGrpc.getRevokeAccessMethod(),
                            RevokeAccessRequest.newBuilder()
                                    .setId(binding.getId())
                                    .setForce(force)
                                    .build(),
                            options);
                    bindingCount++;
                }
            } catch (RegistryException e) {
                // A refusal, such as that of removing the last administrator, must also spare the tokens.
                if (!e.code().retryable()) {
                    throw e;
                }
                bindingFailure = e;
            }
            long certificateCount = revokeCertificates(home);
            List<String> tokenIds = new ArrayList<>();
            PrincipalAccess.listTokens(home.client(), principal).forEach(token -> tokenIds.add(token.getId()));
            // Names with a colon are those of certificates and JWTs. An issuer may have another prefix, and its
            // principals have no tokens.
            boolean needsBlock = principal.contains(":") || tokenIds.isEmpty();
            // The caller's own token goes last, because the other calls need it.
            if (tokenIds.remove(ownToken)) {
                needsBlock = false;
                if (bindingFailure == null) {
                    tokenIds.add(ownToken);
                } else {
                    streams.note("your own token " + ownToken + " stays valid, so that you can repeat the command.");
                }
            }
            for (String id : tokenIds) {
                home.call(
                        AccessServiceGrpc.getRevokeTokenMethod(),
                        RevokeTokenRequest.newBuilder()
                                .setId(id)
                                .setForce(force)
                                .build(),
                        options);
            }
            streams.out()
                    .println((flags.changesNothing() ? "dry run, would revoke " : "revoked ")
                            + describe(bindingCount, certificateCount, tokenIds.size()));
            reach.warn(RevocationReach.Target.MATCHING_CREDENTIALS, "access end", principal);
            if (bindingFailure != null) {
                streams.note("bindings of " + principal + " may remain. Repeat the command to revoke them.");
                throw bindingFailure;
            }
            if (needsBlock) {
                block(session);
            }
        }
        return 0;
    }

    private String describeAccess(Session session) {
        List<Binding> bindings = PrincipalAccess.listBindings(session.client(), principal);
        long certificates = countCertificates(session);
        int tokens = PrincipalAccess.listTokens(session.client(), principal).size();
        boolean isPrefixed = principal.contains(":");
        isKnownCaller =
                certificates + tokens > 0 || ((isPrefixed || force || resemblesEmail()) && hasActedAsItself(session));
        // A name without a prefix may be a display name, so --force alone is not enough to block it.
        boolean mayBlock = isPrefixed ? force || isKnownCaller : force && isKnownCaller;
        if (bindings.size() + certificates + tokens == 0 && !mayBlock) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "the principal " + principal + " has no bindings, tokens or certificates",
                    NAME_HINT + (isPrefixed || isKnownCaller ? " To block exactly this name, add --force." : ""));
        }
        return describe(
                bindings.stream().filter(binding -> !binding.getBlocked()).count(), certificates, tokens);
    }

    private boolean resemblesEmail() {
        return principal.contains("@") && !principal.contains(":");
    }

    /** A person whose rights come only from a group is known only to the audit history. */
    private boolean hasActedAsItself(Session session) {
        try {
            return session.client()
                    .audit()
                    .list(ListAuditRequest.newBuilder()
                            .setActor(principal)
                            .setDescending(true)
                            .setPage(PageRequest.newBuilder().setSize(1))
                            .build())
                    .findAny()
                    .isPresent();
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            return false;
        }
    }

    private String describe(long bindings, long certificates, int tokens) {
        return BulkChange.count(bindings, "binding")
                + (certificates == 0 ? "" : ", " + BulkChange.count(certificates, "certificate")) + " and "
                + BulkChange.count(tokens, "token") + " of " + principal;
    }

    private List<Binding> grantedBindings(Session session) {
        return PrincipalAccess.listBindings(session.client(), principal).stream()
                .filter(binding -> !binding.getBlocked())
                .toList();
    }

    private long countCertificates(Session session) {
        if (!principal.startsWith("spiffe://")) {
            return 0;
        }
        return session.client()
                .bootstrap()
                .certificates(ListCertificatesRequest.newBuilder()
                        .setSpiffeId(principal)
                        .build())
                .filter(certificate -> !certificate.hasRevokedAt())
                .count();
    }

    /** Otherwise a later grant to the same name would make them valid again. */
    private long revokeCertificates(Session home) {
        long count = countCertificates(home);
        if (count > 0) {
            home.call(
                    BootstrapServiceGrpc.getRevokeCertificatesMethod(),
                    RevokeCertificatesRequest.newBuilder()
                            .setSpiffeId(principal)
                            .build(),
                    options);
        }
        return count;
    }

    private void block(Session session) {
        if (!isKnownCaller && resemblesEmail()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no principal was blocked, because no known caller is " + principal,
                    NAME_HINT);
        }
        // A dry run has not revoked the bindings, so the registry would object.
        if (!flags.changesNothing()) {
            session.call(
                    AccessServiceGrpc.getGrantAccessMethod(),
                    GrantAccessRequest.newBuilder()
                            .setBinding(
                                    Binding.newBuilder().setPrincipal(principal).setBlocked(true))
                            .build(),
                    options);
        }
        mesh.streams()
                .out()
                .println((flags.changesNothing() ? "dry run, would block " : "blocked ") + principal
                        + " until it gets a new binding");
        if (!isKnownCaller) {
            mesh.streams()
                    .note("found no credential or audit entry of " + principal
                            + ", and the block applies only to exactly this name. " + NAME_HINT);
        }
    }
}
