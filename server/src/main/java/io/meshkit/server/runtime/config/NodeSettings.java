package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.choice;
import static io.meshkit.server.runtime.config.Setting.number;
import static io.meshkit.server.runtime.config.Setting.path;
import static io.meshkit.server.runtime.config.Setting.port;
import static io.meshkit.server.runtime.config.Setting.text;

import java.util.List;

/**
 * Declares the settings that identify this node and the other Raft members: ids, addresses, ports, TLS files and the
 * access file. {@link ServerConfig} reads their values.
 *
 * <p>Each has a key, a default (null if the setting is required) and a help text; a number also has a unit and a range.
 * {@code hazard} documents the risk of a wrong value, and {@code reloadable} marks a setting that applies without a
 * restart.
 */
final class NodeSettings {
    private NodeSettings() {}

    static final List<Setting> ALL = List.of(
            text("cluster.id", null, "UUID of the quorum. Every member, certificate and data directory carries it.")
                    .hazard("a node with another id refuses its own data directory and every other member"),
            text("cluster.name", "local", "Display name of the quorum."),
            text("node.id", null, "Name of this member; one of members[].node.")
                    .hazard("two processes under one id vote twice: never copy a data directory"),
            path("node.data-dir", null, "Directory of the Raft log and the store. Only this process may use it.")
                    .hazard("on a file system without fsync, acknowledged mutations can be lost"),
            choice(
                            "node.initial-state",
                            "new",
                            List.of("new", "existing", "join"),
                            "What an empty data directory means. new: this is the member's first start, unless the"
                                    + " other members know it, node.new-until has passed, or the file DATA-DIR.started"
                                    + " says that it has run before. existing: the member has run before and lost its"
                                    + " data,"
                                    + " so it rejoins and copies the data from the others. join: the node waits until"
                                    + " it is added to the quorum; members must list at least one other node of that"
                                    + " quorum.")
                    .reloadable(),
            text(
                            "node.new-until",
                            "",
                            "The time, in RFC 3339, after which node.initial-state new means existing. omnirelay quorum"
                                    + " init writes it, so that a host that is set up again from the same files does"
                                    + " not start empty. Empty: never.")
                    .hazard("empty: a member that lost its whole disk can vote twice in a term, or serve an empty"
                            + " registry, if no other member answers"),
            number(
                            "node.reload-interval-ms",
                            "ms",
                            1_000,
                            0,
                            3_600_000,
                            "How often the configuration file and the environment file are checked for changes; a"
                                    + " change is applied when two checks in a row find it.")
                    .zeroMeans("only on omnirelay server reload")
                    .reloadable(),
            text("listen.host", "127.0.0.1", "Address to bind: a host name or an IP address.")
                    .hazard("0.0.0.0 offers the endpoints on every interface"),
            port("listen.https-port", 9440, "Port for REST, SSE and gRPC over HTTP/2 and HTTP/3 (TCP and UDP)."),
            port("listen.grpc-port", 9441, "Port for gRPC over HTTP/2."),
            port("listen.raft-port", 9442, "Port for Raft traffic between members."),
            port("listen.node-port", 9443, "Port for other calls between members."),
            text(
                            "listen.cors-origins",
                            "",
                            "Origins of the web pages that may call the REST API (CORS), comma-separated, as in"
                                    + " https://console.example.org; * for all. Empty: none.")
                    .hazard("*: any page can use a token that a user types into it")
                    .reloadable(),
            text("members[].node", null, "Name of a member."),
            text("members[].host", null, "Host at which the other members and clients reach the member."),
            port("members[].https-port", 9440, "Its listen.https-port."),
            port("members[].grpc-port", 9441, "Its listen.grpc-port."),
            port("members[].raft-port", 9442, "Its listen.raft-port."),
            port("members[].node-port", 9443, "Its listen.node-port."),
            path("tls.client.certificate", null, "PEM certificate chain that the node presents to clients."),
            path("tls.client.key", null, "The certificate's private key, as PEM."),
            path("tls.client.ca", null, "PEM of the CA that signs client certificates.")
                    .hazard("anyone with that CA's key can act as any principal"),
            choice(
                            "tls.client.mtls-https",
                            "optional",
                            List.of("off", "optional", "required"),
                            "Whether HTTP/2 and HTTP/1.1 on the HTTPS port request a client certificate.")
                    .hazard("required locks out callers that have only a token, and probes of /livez and /readyz; off"
                            + " leaves tokens as the only credential"),
            choice(
                            "tls.client.mtls-http3",
                            "optional",
                            List.of("off", "optional", "required"),
                            "Whether HTTP/3 on the HTTPS port requests a client certificate.")
                    .hazard("a caller refused over HTTP/3 sees a connection that opens and then closes"),
            choice(
                            "tls.client.mtls-grpc",
                            "optional",
                            List.of("off", "optional", "required"),
                            "Whether the gRPC port requests a client certificate.")
                    .hazard("required locks out the SDK and the CLI if they have only a token"),
            path(
                    "tls.client.named[].certificate",
                    null,
                    "PEM certificate chain for callers that request one of its DNS" + " names (SNI)."),
            path("tls.client.named[].key", null, "The certificate's private key, as PEM."),
            number(
                            "tls.reload-interval-ms",
                            "ms",
                            10_000,
                            0,
                            86_400_000,
                            "How often the PEM files are checked for changes; a change is applied when two checks in a"
                                    + " row find it.")
                    .zeroMeans("only on POST /omnirelay/control/tls")
                    .hazard("with 0 and no reload request, certificates expire even though the files were replaced"),
            path(
                    "tls.raft.certificate",
                    null,
                    "PEM certificate chain that the node presents to other members; it"
                            + " contains this node's SPIFFE id."),
            path("tls.raft.key", null, "The certificate's private key, as PEM."),
            path("tls.raft.ca", null, "PEM of the CA that signs member certificates only.")
                    .hazard("anyone with a certificate from this CA can write to the log, so never use the client CA"),
            path("access.file", null, "YAML file of the principals."));
}
