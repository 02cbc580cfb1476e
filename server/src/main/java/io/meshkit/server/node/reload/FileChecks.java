package io.meshkit.server.node.reload;

import io.meshkit.server.leader.replication.LinkIdentity;
import io.meshkit.server.observe.probes.NodeProbes;
import io.meshkit.server.quorum.certificates.Issuer;
import io.meshkit.server.quorum.internode.MemberRevocationCheck;
import io.meshkit.server.quorum.internode.MemberTls;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.AccessFile;
import io.meshkit.server.security.jwt.JwksSource;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.tls.ListenerTls;
import io.omnirelay.transport.tls.ServerCertificateChecks;
import io.omnirelay.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Validates the files and directories that a server configuration refers to (certificates, access file, keys, data and
 * log directories) as start-up would, without changing any. It is used by {@code --check} and before a reload.
 *
 * @param problems findings that would prevent the node from starting
 * @param notices findings with which it would start, but with warnings or reduced function
 * @param unusableTlsSettings the groups of settings, such as {@code tls.raft}, whose files cannot be loaded
 */
record FileChecks(List<String> problems, List<String> notices, Set<String> unusableTlsSettings) {

    /** Whether a certificate must chain to one of the CAs that the node itself trusts, as between members. */
    private enum SignedBy {
        OWN_CA,
        ANY_CA
    }

    /** Tries to use the certificates, and throws if they are unusable. */
    @FunctionalInterface
    private interface TlsValidator {
        void of(ServerTls tls) throws IOException;
    }

    static FileChecks of(ServerConfig config, Instant now) {
        FileChecks checks = new FileChecks(new ArrayList<>(), new ArrayList<>(), new HashSet<>());
        ServerConfig.ClientTlsRules rules = config.clientTlsRules();
        checks.checkCertificates("tls.client", config.clientTlsFiles(), SignedBy.ANY_CA, now, tls -> {
            // Built only for its validation, which is the same as a real listener's.
            ListenerTls unused =
                    new ListenerTls(tls, new ListenerTls.Modes(rules.https(), rules.http3(), rules.grpc()), false);
        });
        checks.checkCertificates("tls.raft", MemberTls.files(config), SignedBy.OWN_CA, now, tls -> {
            MemberTls unused = MemberTls.open(config, new MemberRevocationCheck(config.memberSpiffeIdPrefix()));
        });
        checks.checkAccessFile(config);
        config.jwtIssuers().forEach(checks::checkJwtKeys);
        try {
            // Load the certificates for replication between regions, only to validate them.
            LinkIdentity unused = LinkIdentity.load(config);
        } catch (ConfigException e) {
            checks.problems.addAll(e.problems());
            checks.unusableTlsSettings.add("replication");
        }
        try {
            NodeProbes.check(config.probes());
        } catch (ConfigException e) {
            checks.problems.addAll(e.problems());
        }
        ServerConfig.Bootstrap bootstrap = config.bootstrap();
        Issuer.ofWorkloads(bootstrap.issuerCertificate(), bootstrap.issuerKey())
                .configurationError()
                .ifPresent(checks.notices::add);
        Issuer.ofMembers(bootstrap.memberIssuerCertificate(), bootstrap.memberIssuerKey())
                .configurationError()
                .ifPresent(checks.notices::add);
        checks.checkDirectory("node.data-dir", config.dataDirectory());
        checks.checkDirectory("log.directory", config.log().directory());
        return checks;
    }

    private void checkCertificates(
            String setting, TlsFiles files, SignedBy signedBy, Instant now, TlsValidator validator) {
        try {
            ServerTls tls = files.read();
            validator.of(tls);
            ServerCertificateChecks.problems(tls, null, signedBy == SignedBy.OWN_CA, now)
                    .forEach(problem -> notices.add(setting + ": " + problem));
        } catch (IOException | IllegalArgumentException e) {
            problems.add(setting + ": " + FileErrors.describe(e));
            unusableTlsSettings.add(setting);
        }
    }

    private void checkAccessFile(ServerConfig config) {
        try {
            if (!AccessFile.load(config.accessFile()).hasAdmin()
                    && config.initialState() == ServerConfig.InitialState.NEW) {
                notices.add("access.file: " + config.accessFile()
                        + " lists no administrator; add a principal with the scope mesh.admin,"
                        + " or a new registry will be unusable");
            }
        } catch (ConfigException e) {
            problems.addAll(e.problems());
        }
    }

    private void checkJwtKeys(ServerConfig.Jwt jwt) {
        if (jwt.keysFile() == null) {
            return;
        }
        try {
            JwksSource.file(Objects.requireNonNull(jwt.keysFile())).fetch();
        } catch (IOException e) {
            problems.add(jwt.key() + ".jwks-file: " + FileErrors.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Checks that the directory, or its nearest existing ancestor, is writable. */
    private void checkDirectory(String setting, Path directory) {
        Path existing = directory;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (existing == null || !Files.isDirectory(existing) || !Files.isWritable(existing)) {
            problems.add(setting + ": " + directory + " cannot be written by this user;"
                    + " it must be a writable directory, or one that this user can create");
        }
    }
}
