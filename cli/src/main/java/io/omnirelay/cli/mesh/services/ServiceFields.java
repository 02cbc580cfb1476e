package io.omnirelay.cli.mesh.services;

import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceLocality;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A service's fields as options. */
final class ServiceFields {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The fields from YAML or JSON; - for standard input. Other options win.")
    @Nullable
    String file;

    @Option(names = "--role", paramLabel = "ROLE", description = "Of its peers. Default without --selector: NAME.")
    @Nullable
    String role;

    @Option(names = "--selector", paramLabel = "SELECTOR", description = "Its peers, by their labels.")
    @Nullable
    String selector;

    @Option(
            names = "--endpoint",
            paramLabel = "TRANSPORT",
            description = "Which endpoint of a peer: grpc or http2. Default: the first of these.")
    @Nullable
    String transport;

    @Option(names = "--port", paramLabel = "PORT", description = "In place of the endpoint's port.")
    @Nullable
    Integer port;

    @Option(
            names = "--locality",
            paramLabel = "NEAR",
            description = "Clients prefer peers of their own zone, or region.")
    @Nullable
    String locality;

    @Option(
            names = "--split",
            paramLabel = "VERSION=WEIGHT",
            split = ",",
            description = "Shares of the calls by the peers' version: 1.4=90,1.5=10.")
    @Nullable
    Map<String, Integer> split;

    @Option(
            names = "--shard-namespace",
            paramLabel = "NAMESPACE",
            description = "Calls with the header x-meshkit-shard go to the holder of that shard.")
    @Nullable
    String namespace;

    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Of the service itself. Repeatable.")
    @Nullable
    Map<String, String> labels;

    @Option(names = "--description", paramLabel = "TEXT", description = "For people.")
    @Nullable
    String description;

    Service service(String name, Streams streams) {
        Service.Builder service = Service.newBuilder();
        Texts.merge(file, service, streams);
        Optional.ofNullable(role).ifPresent(service::setRole);
        Optional.ofNullable(selector).ifPresent(service::setLabelSelector);
        Optional.ofNullable(transport).ifPresent(service::setTransport);
        Optional.ofNullable(port).ifPresent(service::setPort);
        Optional.ofNullable(namespace).ifPresent(service::setShardNamespace);
        Optional.ofNullable(description).ifPresent(service::setDescription);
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
        return service.setName(name).build();
    }
}
