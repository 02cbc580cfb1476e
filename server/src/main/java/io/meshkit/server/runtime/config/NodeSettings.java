package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;

/** The settings that identify this node and the other Raft members: ids, addresses, ports and files. */
public final class NodeSettings {

    static final Section ALL = new Section();

    public static final Setting<String> CLUSTER_ID = ALL.text("cluster.id", null)
            .means("UUID of the quorum. Every member, certificate and data directory carries it.")
            .hazard("a node with another id refuses its own data directory and every other member");
    public static final Setting<String> CLUSTER_NAME =
            ALL.text("cluster.name", "local").means("Display name of the quorum.");
    public static final Setting<String> NODE_ID = ALL.text("node.id", null)
            .means("Name of this member; one of members[].node.")
            .hazard("two processes under one id vote twice: never copy a data directory");
    public static final Setting<Path> NODE_DATA_DIR = ALL.path("node.data-dir", null)
            .means("Directory of the Raft log and the store. Only this process may use it.")
            .hazard("on a file system without fsync, acknowledged mutations can be lost");
    public static final Setting<String> NODE_INITIAL_STATE = ALL.choice(
                    "node.initial-state", "new", List.of("new", "existing", "join"))
            .means("What an empty data directory means. new: this is the member's first start, unless the other"
                    + " members know it, node.new-until has passed, or the file DATA-DIR.started says that it"
                    + " has run before. existing: the member has run before and lost its data, so it rejoins"
                    + " and copies the data from the others. join: the node waits until it is added to the"
                    + " quorum; members must list at least one other node of that quorum.")
            .reloadable();
    public static final Setting<String> NODE_NEW_UNTIL = ALL.text("node.new-until", "")
            .means("The time, in RFC 3339, after which node.initial-state new means existing. omnirelay quorum init"
                    + " writes it, so that a host that is set up again from the same files does not start"
                    + " empty. Empty: never.")
            .hazard("empty: a member that lost its whole disk can vote twice in a term, or serve an empty registry, if"
                    + " no other member answers");
    public static final Setting<Long> NODE_RELOAD_INTERVAL_MS = ALL.number(
                    "node.reload-interval-ms", "ms", 1_000, 0, 3_600_000)
            .means("How often the configuration file and the environment file are checked for changes; a change is"
                    + " applied when two checks in a row find it.")
            .zeroMeans("only on omnirelay server reload")
            .reloadable();
    public static final Setting<String> LISTEN_HOST = ALL.text("listen.host", "127.0.0.1")
            .means("Address to bind: a host name or an IP address.")
            .hazard("0.0.0.0 offers the endpoints on every interface");
    public static final Setting<Integer> LISTEN_HTTPS_PORT = ALL.port("listen.https-port", 9440)
            .means("Port for REST, SSE and gRPC over HTTP/2 and HTTP/3 (TCP and UDP).");
    public static final Setting<Integer> LISTEN_GRPC_PORT =
            ALL.port("listen.grpc-port", 9441).means("Port for gRPC over HTTP/2.");
    public static final Setting<Integer> LISTEN_RAFT_PORT =
            ALL.port("listen.raft-port", 9442).means("Port for Raft traffic between members.");
    public static final Setting<Integer> LISTEN_NODE_PORT =
            ALL.port("listen.node-port", 9443).means("Port for other calls between members.");
    public static final Setting<String> LISTEN_CORS_ORIGINS = ALL.text("listen.cors-origins", "")
            .means("Origins of the web pages that may call the REST API (CORS), comma-separated, as in"
                    + " https://console.example.org; * for all. Empty: none.")
            .hazard("*: any page can use a token that a user types into it")
            .reloadable();
    public static final Setting<String> MEMBERS_NODE =
            ALL.text("members[].node", null).means("Name of a member.");
    public static final Setting<String> MEMBERS_HOST =
            ALL.text("members[].host", null).means("Host at which the other members and clients reach the member.");
    public static final Setting<Integer> MEMBERS_HTTPS_PORT =
            ALL.port("members[].https-port", 9440).means("Its listen.https-port.");
    public static final Setting<Integer> MEMBERS_GRPC_PORT =
            ALL.port("members[].grpc-port", 9441).means("Its listen.grpc-port.");
    public static final Setting<Integer> MEMBERS_RAFT_PORT =
            ALL.port("members[].raft-port", 9442).means("Its listen.raft-port.");
    public static final Setting<Integer> MEMBERS_NODE_PORT =
            ALL.port("members[].node-port", 9443).means("Its listen.node-port.");
    public static final Setting<Path> TLS_CLIENT_CERTIFICATE =
            ALL.path("tls.client.certificate", null).means("PEM certificate chain that the node presents to clients.");
    public static final Setting<Path> TLS_CLIENT_KEY =
            ALL.path("tls.client.key", null).means("The certificate's private key, as PEM.");
    public static final Setting<Path> TLS_CLIENT_CA = ALL.path("tls.client.ca", null)
            .means("PEM of the CA that signs client certificates.")
            .hazard("anyone with that CA's key can act as any principal");
    public static final Setting<String> TLS_CLIENT_MTLS_HTTPS = ALL.choice(
                    "tls.client.mtls-https", "optional", List.of("off", "optional", "required"))
            .means("Whether HTTP/2 and HTTP/1.1 on the HTTPS port request a client certificate.")
            .hazard("required locks out callers that have only a token, and probes of /livez and /readyz; off leaves"
                    + " tokens as the only credential");
    public static final Setting<String> TLS_CLIENT_MTLS_HTTP3 = ALL.choice(
                    "tls.client.mtls-http3", "optional", List.of("off", "optional", "required"))
            .means("Whether HTTP/3 on the HTTPS port requests a client certificate.")
            .hazard("a caller refused over HTTP/3 sees a connection that opens and then closes");
    public static final Setting<String> TLS_CLIENT_MTLS_GRPC = ALL.choice(
                    "tls.client.mtls-grpc", "optional", List.of("off", "optional", "required"))
            .means("Whether the gRPC port requests a client certificate.")
            .hazard("required locks out the SDK and the CLI if they have only a token");
    public static final Setting<Path> TLS_CLIENT_NAMED_CERTIFICATE = ALL.path("tls.client.named[].certificate", null)
            .means("PEM certificate chain for callers that request one of its DNS names (SNI).");
    public static final Setting<Path> TLS_CLIENT_NAMED_KEY =
            ALL.path("tls.client.named[].key", null).means("The certificate's private key, as PEM.");
    public static final Setting<Long> TLS_RELOAD_INTERVAL_MS = ALL.number(
                    "tls.reload-interval-ms", "ms", 10_000, 0, 86_400_000)
            .means("How often the PEM files are checked for changes; a change is applied when two checks in a row"
                    + " find it.")
            .zeroMeans("only on POST /omnirelay/control/tls")
            .hazard("with 0 and no reload request, certificates expire even though the files were replaced");
    public static final Setting<Path> TLS_RAFT_CERTIFICATE = ALL.path("tls.raft.certificate", null)
            .means("PEM certificate chain that the node presents to other members; it contains this node's SPIFFE id.");
    public static final Setting<Path> TLS_RAFT_KEY =
            ALL.path("tls.raft.key", null).means("The certificate's private key, as PEM.");
    public static final Setting<Path> TLS_RAFT_CA = ALL.path("tls.raft.ca", null)
            .means("PEM of the CA that signs member certificates only.")
            .hazard("anyone with a certificate from this CA can write to the log, so never use the client CA");
    public static final Setting<Path> ACCESS_FILE =
            ALL.path("access.file", null).means("YAML file of the principals.");

    private NodeSettings() {}
}
