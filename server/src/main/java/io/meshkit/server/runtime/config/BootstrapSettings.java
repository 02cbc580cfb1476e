package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.path;
import static io.meshkit.server.runtime.config.Setting.toggle;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Declares the {@code bootstrap.*} settings, which configure how a node issues certificates to joining workloads and
 * members, and reads their values into {@link ServerConfig.Bootstrap}.
 */
final class BootstrapSettings {
    private static final String CERTIFICATE = "bootstrap.issuer.certificate";
    private static final String KEY = "bootstrap.issuer.key";
    private static final String MEMBER_CERTIFICATE = "bootstrap.member-issuer.certificate";
    private static final String MEMBER_KEY = "bootstrap.member-issuer.key";
    private static final String TRUST = "bootstrap.server-trust";

    private BootstrapSettings() {}

    static final List<Setting> ALL = List.of(
            path(
                            CERTIFICATE,
                            "",
                            "PEM certificate of the workload CA, with which this node signs workload certificates,"
                                    + " followed by its issuer, if any. It must also be in tls.client.ca. Empty: this"
                                    + " node signs only with a key that another member has shared.")
                    .hazard("if this CA also signs server certificates, anyone who can read this node's disk can"
                            + " impersonate a server"),
            path(KEY, "", "The CA's unencrypted EC key, as PEM; readable only by its owner (mode 0600).")
                    .hazard("anyone with this key can impersonate any workload until the CA is replaced"),
            toggle(
                            "bootstrap.issuer.issued-only",
                            true,
                            "Whether a client certificate signed by the workload CA is accepted only if the registry"
                                    + " issued it.")
                    .hazard("false: anyone with the CA's key can impersonate any client, including administrators;"
                            + " true: other certificates signed by that CA are refused"),
            path(
                            MEMBER_CERTIFICATE,
                            "",
                            "PEM certificate of the member CA, with which this node signs member certificates. It must"
                                    + " be in tls.raft.ca and bootstrap.server-trust of every node and be trusted by"
                                    + " clients, and must not be in tls.client.ca. Empty: this node signs only with"
                                    + " a key"
                                    + " that another member has shared.")
                    .hazard("in tls.client.ca it would let anyone with its key create administrators, so the node then"
                            + " refuses to issue certificates"),
            path(MEMBER_KEY, "", "The CA's unencrypted EC key, as PEM; readable only by its owner (mode 0600).")
                    .hazard("anyone with this key can impersonate any member until the CA is replaced"),
            toggle(
                            "bootstrap.share-issuing-keys",
                            true,
                            "Whether this member fetches the keys of the workload CA and the member CA from the other"
                                    + " members, and gives them its own. It stores them next to tls.raft.key.")
                    .hazard("false: the quorum can lose its last issuer when members are replaced"),
            path(
                    TRUST,
                    "",
                    "PEM file of the CAs of the server certificates. Join tokens carry their hash, so use the same CAs"
                            + " on every node. Empty: tls.client.ca."),
            number(
                    "bootstrap.member-renew-percent",
                    "%",
                    60,
                    1,
                    80,
                    "Share of its lifetime after which the node renews its member certificate, if the registry issued"
                            + " it. A random delay of up to a fifth of that time is added."),
            number(
                            "bootstrap.joins-per-second",
                            "joins/s",
                            20,
                            1,
                            10_000,
                            "Maximum joins per second on this node, for all tokens together; further joins get"
                                    + " OVERLOADED with a retry delay.")
                    .reloadable());

    static ServerConfig.Bootstrap read(ResolvedSettings values, List<String> problems) {
        Path certificate = optionalPath(values, CERTIFICATE);
        Path key = optionalPath(values, KEY);
        requireBoth(CERTIFICATE, certificate, KEY, key, problems);
        Path memberCertificate = optionalPath(values, MEMBER_CERTIFICATE);
        Path memberKey = optionalPath(values, MEMBER_KEY);
        requireBoth(MEMBER_CERTIFICATE, memberCertificate, MEMBER_KEY, memberKey, problems);
        Path trust = optionalPath(values, TRUST);
        return new ServerConfig.Bootstrap(
                certificate,
                key,
                values.isEnabled("bootstrap.issuer.issued-only"),
                memberCertificate,
                memberKey,
                values.isEnabled("bootstrap.share-issuing-keys"),
                trust == null ? values.path("tls.client.ca") : trust,
                (int) values.number("bootstrap.member-renew-percent"),
                values.number("bootstrap.joins-per-second"));
    }

    private static void requireBoth(
            String certificateName,
            @Nullable Path certificate,
            String keyName,
            @Nullable Path key,
            List<String> problems) {
        if ((certificate == null) != (key == null)) {
            problems.add(certificateName + " and " + keyName + " must be set together");
        }
    }

    private static @Nullable Path optionalPath(ResolvedSettings values, String key) {
        return values.text(key).isEmpty() ? null : values.path(key);
    }
}
