package io.omnirelay.cli.mesh.services;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceLocality;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh services put}. A service is a name that xDS and DNS resolve to peers (service instances);
 * the options define which peers it selects, and how clients route calls to them.
 */
final class ServiceFields {
    static final String CLUSTER_HELP = "Exclude the peers of other clusters; peers without a cluster stay. Repeatable.";

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Read the fields from a YAML or JSON file; - for standard input. Other options override the file.")
    @Nullable
    String file;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Select peers by this role. Repeatable with --selector. Default without --selector: NAME.")
    @Nullable
    List<String> roles;

    @Option(
            names = "--any-role",
            description = "Let --selector match peers of every role. Whoever may register a peer can then join.")
    boolean anyRole;

    @Option(names = "--cluster", paramLabel = "ID", description = CLUSTER_HELP)
    @Nullable
    List<String> clusters;

    @Option(names = "--selector", paramLabel = "SELECTOR", description = "Select peers by their labels.")
    @Nullable
    String selector;

    @Option(
            names = "--endpoint",
            paramLabel = "TRANSPORT",
            description =
                    "The peer endpoint to use: grpc, http2, http, https or tcp. Default: the first of these that the peer has.")
    @Nullable
    String transport;

    @Option(names = "--port", paramLabel = "PORT", description = "Port to use instead of the endpoint's port.")
    @Nullable
    Integer port;

    @Option(
            names = "--locality",
            paramLabel = "NEAR",
            description = "Have clients prefer peers in their own zone or region.")
    @Nullable
    String locality;

    @Option(
            names = "--split",
            paramLabel = "VERSION=WEIGHT",
            split = ",",
            description = "Split traffic by peer version, for example 1.4=90,1.5=10.")
    @Nullable
    Map<String, Integer> split;

    @Option(
            names = "--shard-namespace",
            paramLabel = "NAMESPACE",
            description = "Route calls with the header x-meshkit-shard to the holder of that shard in this namespace.")
    @Nullable
    String namespace;

    @Option(
            names = "--call-timeout",
            paramLabel = "DURATION",
            description = "How long xDS clients wait for a call, including its retries. Default: no limit.")
    @Nullable
    String timeout;

    @Option(
            names = "--retries",
            paramLabel = "COUNT",
            description = "How often xDS clients repeat a failed call: 0 to 4.")
    @Nullable
    Integer retries;

    @Option(
            names = "--retry-on",
            paramLabel = "FAILURE",
            split = ",",
            description = "The failures to retry. Default: connect-failure,refused-stream,unavailable.")
    @Nullable
    List<String> retryOn;

    @Option(
            names = "--connect-timeout",
            paramLabel = "DURATION",
            description = "How long Envoy waits for a connection. Default: 5s, or down to 1s so that retries fit.")
    @Nullable
    String connectTimeout;

    @Option(
            names = "--max-concurrent-calls",
            paramLabel = "COUNT",
            description = "How many calls each Envoy may have open at once. Default: 1024.")
    @Nullable
    Integer maxConcurrentCalls;

    @Option(
            names = "--max-concurrent-retries",
            paramLabel = "COUNT",
            description = "How many calls each Envoy may retry at once. Default: a quarter of the limit on calls.")
    @Nullable
    Integer maxConcurrentRetries;

    @Option(
            names = "--host-header",
            paramLabel = "HOST",
            description = "The Host header that Envoy sends. Default: the caller's header.")
    @Nullable
    String hostHeader;

    @Option(names = "--tls", description = "Have Envoy call the peers over TLS. The other --tls options imply this.")
    boolean tls;

    @Option(
            names = "--tls-server-name",
            paramLabel = "HOST",
            description = "The host name that Envoy sends in the handshake, and verifies unless --tls-san is given.")
    @Nullable
    String serverName;

    @Option(
            names = "--tls-san",
            paramLabel = "NAME",
            description = "A DNS name or SPIFFE ID that Envoy accepts in a peer's certificate. Repeatable.")
    @Nullable
    List<String> altNames;

    @Option(
            names = "--tls-ca-file",
            paramLabel = "PATH",
            description = "The trusted CAs, as a file on the machine of each Envoy. Default: the registry's CA.")
    @Nullable
    String caFile;

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "Label to set on the service itself. Repeatable.")
    @Nullable
    Map<String, String> labels;

    @Option(names = "--description", paramLabel = "TEXT", description = "Free-text description.")
    @Nullable
    String description;

    void applyTo(Service.Builder service) {
        if (roles != null || anyRole) {
            selectRoles(service, Texts.orEmpty(roles), anyRole);
        }
        Optional.ofNullable(selector).ifPresent(service::setLabelSelector);
        Optional.ofNullable(transport).ifPresent(service::setTransport);
        Optional.ofNullable(port).ifPresent(service::setPort);
        Optional.ofNullable(namespace).ifPresent(service::setShardNamespace);
        Optional.ofNullable(description).ifPresent(service::setDescription);
        if (clusters != null) {
            service.clearClusters().addAllClusters(clusters);
        }
        if (labels != null) {
            service.getMetaBuilder().putAllLabels(labels);
        }
        if (locality != null) {
            service.setLocalityValue(
                    Names.parse(ServiceLocality.getDescriptor(), locality).getNumber());
        }
        if (split != null) {
            service.clearSubsets();
            split.forEach((version, weight) -> service.addSubsetsBuilder()
                    .setName(version.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"))
                    .setMeshVersion(version)
                    .setWeight(weight));
        }
        applyCallOptions(service);
    }

    /**
     * Sets the roles. A single role uses the field {@code role}, which servers that are not yet upgraded also support.
     */
    static void selectRoles(Service.Builder service, List<String> roles, boolean anyRole) {
        service.clearRole().clearRoles().setAnyRole(anyRole);
        if (roles.size() == 1) {
            service.setRole(roles.getFirst());
        } else {
            service.addAllRoles(roles);
        }
    }

    private void applyCallOptions(Service.Builder service) {
        if (timeout != null) {
            service.setTimeout(Durations.fromMillis(
                    OptionValues.duration("--call-timeout", timeout).toMillis()));
        }
        if (connectTimeout != null) {
            service.setConnectTimeout(Durations.fromMillis(
                    OptionValues.duration("--connect-timeout", connectTimeout).toMillis()));
        }
        Optional.ofNullable(maxConcurrentCalls).ifPresent(service::setMaxConcurrentCalls);
        Optional.ofNullable(maxConcurrentRetries).ifPresent(service::setMaxConcurrentRetries);
        Optional.ofNullable(hostHeader).ifPresent(service::setHostHeader);
        Optional.ofNullable(retries).ifPresent(service::setRetries);
        if (retryOn != null) {
            service.clearRetryOn().addAllRetryOn(retryOn);
        }
        if (tls) {
            // This makes the TLS message present, which enables TLS, and keeps any settings from the file.
            service.setTls(service.getTls());
        }
        if (serverName != null) {
            service.getTlsBuilder().setServerName(serverName);
        }
        if (altNames != null) {
            service.getTlsBuilder().clearSubjectAltNames().addAllSubjectAltNames(altNames);
        }
        if (caFile != null) {
            service.getTlsBuilder().setCaFile(caFile);
        }
    }
}
