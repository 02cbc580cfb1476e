package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;

/**
 * Declares the {@code bootstrap.*} settings, which configure how a node issues certificates to joining workloads and
 * members, and reads their values into {@link ServerConfig.Bootstrap}.
 */
public final class BootstrapSettings {

    static final Section ALL = new Section();

    public static final Setting<Path> ISSUER_CERTIFICATE = ALL.path("bootstrap.issuer.certificate", "")
            .means("PEM certificate of the workload CA, with which this node signs workload certificates, followed by"
                    + " its issuer, if any. It must also be in tls.client.ca. Empty: this node signs only with"
                    + " a key that another member has shared.")
            .hazard("if this CA also signs server certificates, anyone who can read this node's disk can impersonate a"
                    + " server");
    public static final Setting<Path> ISSUER_KEY = ALL.path("bootstrap.issuer.key", "")
            .means("The CA's unencrypted EC key, as PEM; readable only by its owner (mode 0600).")
            .hazard("anyone with this key can impersonate any workload until the CA is replaced");
    public static final Setting<Boolean> ISSUER_ISSUED_ONLY = ALL.toggle("bootstrap.issuer.issued-only", true)
            .means("Whether a client certificate signed by the workload CA is accepted only if the registry issued it.")
            .hazard("false: anyone with the CA's key can impersonate any client, including administrators; true: other"
                    + " certificates signed by that CA are refused");
    public static final Setting<Path> MEMBER_ISSUER_CERTIFICATE = ALL.path("bootstrap.member-issuer.certificate", "")
            .means("PEM certificate of the member CA, with which this node signs member certificates. It must be in"
                    + " tls.raft.ca and bootstrap.server-trust of every node and be trusted by clients, and"
                    + " must not be in tls.client.ca. Empty: this node signs only with a key that another"
                    + " member has shared.")
            .hazard("in tls.client.ca it would let anyone with its key create administrators, so the node then refuses"
                    + " to issue certificates");
    public static final Setting<Path> MEMBER_ISSUER_KEY = ALL.path("bootstrap.member-issuer.key", "")
            .means("The CA's unencrypted EC key, as PEM; readable only by its owner (mode 0600).")
            .hazard("anyone with this key can impersonate any member until the CA is replaced");
    public static final Setting<Boolean> SHARE_ISSUING_KEYS = ALL.toggle("bootstrap.share-issuing-keys", true)
            .means("Whether this member fetches the keys of the workload CA and the member CA from the other members,"
                    + " and gives them its own. It stores them next to tls.raft.key.")
            .hazard("false: the quorum can lose its last issuer when members are replaced");
    public static final Setting<Path> SERVER_TRUST = ALL.path("bootstrap.server-trust", "")
            .means("PEM file of the CAs of the server certificates. Join tokens carry their hash, so use the same CAs"
                    + " on every node. Empty: tls.client.ca.");
    public static final Setting<Integer> MEMBER_RENEW_PERCENT = ALL.integer(
                    "bootstrap.member-renew-percent", "%", 60, 1, 80)
            .means("Share of its lifetime after which the node renews its member certificate, if the registry issued"
                    + " it. A random delay of up to a fifth of that time is added.");
    public static final Setting<Long> JOINS_PER_SECOND = ALL.number(
                    "bootstrap.joins-per-second", "joins/s", 20, 1, 10_000)
            .means("Maximum joins per second on this node, for all tokens together; further joins get OVERLOADED with"
                    + " a retry delay.")
            .reloadable();

    private BootstrapSettings() {}

    static ServerConfig.Bootstrap read(ResolvedSettings values, List<String> problems) {
        requireBoth(values, ISSUER_CERTIFICATE, ISSUER_KEY, problems);
        requireBoth(values, MEMBER_ISSUER_CERTIFICATE, MEMBER_ISSUER_KEY, problems);
        Path trust = values.getOrNull(SERVER_TRUST);
        return new ServerConfig.Bootstrap(
                values.getOrNull(ISSUER_CERTIFICATE),
                values.getOrNull(ISSUER_KEY),
                values.get(ISSUER_ISSUED_ONLY),
                values.getOrNull(MEMBER_ISSUER_CERTIFICATE),
                values.getOrNull(MEMBER_ISSUER_KEY),
                values.get(SHARE_ISSUING_KEYS),
                trust == null ? values.get(NodeSettings.TLS_CLIENT_CA) : trust);
    }

    private static void requireBoth(
            ResolvedSettings values, Setting<Path> certificate, Setting<Path> key, List<String> problems) {
        if ((values.getOrNull(certificate) == null) != (values.getOrNull(key) == null)) {
            problems.add(certificate.key() + " and " + key.key() + " must be set together");
        }
    }
}
