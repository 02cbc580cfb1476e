package io.omnirelay.agent.supervise;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.cli.input.Faults;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.input.YamlText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Parses the YAML file of {@code mesh agent}, which lists the local services to register. Each entry has the fields of
 * a peer (a service instance), plus {@code leaseTtl} and {@code checks}. All errors are collected with their positions,
 * and reported together.
 */
final class ServicesFile {
    private final Faults errors;

    private ServicesFile(Faults errors) {
        this.errors = errors;
    }

    /**
     * Parses the file.
     *
     * @throws RegistryException INVALID_REQUEST, with the line and column of each error
     */
    static List<LocalService> parse(String file, String text) {
        Faults errors = new Faults(file);
        List<LocalService> services = new ServicesFile(errors).parseServices(YamlText.parse(file, text));
        errors.throwIfAny();
        return services;
    }

    private List<LocalService> parseServices(Node root) {
        if (!(root instanceof MappingNode mapping)
                || mapping.getValue().size() != 1
                || !key(mapping.getValue().getFirst()).equals("services")) {
            errors.add(root, "", "the file must have exactly one field, the list 'services'");
            return List.of();
        }
        Map<String, LocalService> services = new LinkedHashMap<>();
        List<Node> items = items(mapping.getValue().getFirst().getValueNode(), "services");
        for (int i = 0; i < items.size(); i++) {
            Node item = items.get(i);
            String path = "services[" + i + "]";
            parseService(item, path).ifPresent(service -> {
                if (services.put(service.id(), service) != null) {
                    errors.add(
                            item, path, "another service also has the id " + service.id() + "; give each a unique id");
                }
            });
        }
        return List.copyOf(services.values());
    }

    private Optional<LocalService> parseService(Node node, String path) {
        if (!(node instanceof MappingNode mapping)) {
            errors.add(node, path, "must be a mapping of fields");
            return Optional.empty();
        }
        Duration leaseTtl = OptionValues.duration("leaseTtl", LocalService.LEASE_TTL_DEFAULT);
        List<ProbeSpec> checks = new ArrayList<>();
        List<NodeTuple> peerFields = new ArrayList<>();
        for (NodeTuple field : mapping.getValue()) {
            Node value = field.getValueNode();
            switch (key(field)) {
                case "leaseTtl" -> {
                    try {
                        leaseTtl = OptionValues.duration("leaseTtl", text(value));
                    } catch (RegistryException e) {
                        errors.add(value, path + ".leaseTtl", "must be a duration such as 15s");
                    }
                }
                case "checks" ->
                    items(value, path + ".checks")
                            .forEach(item -> checks.add(parseCheck(item, path + ".checks[" + checks.size() + "]")));
                case "check" -> errors.add(field.getKeyNode(), path + ".check", "unknown field; did you mean checks?");
                default -> peerFields.add(field);
            }
        }
        Peer.Builder peer = Peer.newBuilder();
        new YamlMessageReader(errors)
                .read(new MappingNode(mapping.getTag(), peerFields, mapping.getFlowStyle()), path, peer);
        if (!errors.isEmpty()) {
            // Validating a partly parsed service would only cause follow-up errors.
            return Optional.empty();
        }
        try {
            ProbeSpec noTimingDefaults = ProbeSpec.getDefaultInstance();
            return Optional.of(LocalService.of(peer.build(), leaseTtl, checks, noTimingDefaults));
        } catch (IllegalArgumentException e) {
            errors.add(node, path, String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private ProbeSpec parseCheck(Node node, String path) {
        try {
            // The short form of a check is a single string.
            if (node instanceof ScalarNode shortForm) {
                return HealthChecks.parse(shortForm.getValue());
            }
            if (node instanceof MappingNode mapping) {
                return parseCheck(mapping, path);
            }
            errors.add(node, path, "must be a string or a mapping of fields");
        } catch (IllegalArgumentException e) {
            errors.add(node, path, String.valueOf(e.getMessage()));
        }
        return ProbeSpec.getDefaultInstance();
    }

    /** Parses a check in its long form: the fields of {@code ProbeSpec}, plus {@code headers}. */
    private ProbeSpec parseCheck(MappingNode mapping, String path) {
        List<String> headers = new ArrayList<>();
        List<NodeTuple> probeFields = new ArrayList<>();
        for (NodeTuple field : mapping.getValue()) {
            if (!key(field).equals("headers")) {
                probeFields.add(field);
            } else if (field.getValueNode() instanceof MappingNode headerMapping
                    && headerMapping.getValue().stream()
                            .allMatch(header -> header.getValueNode() instanceof ScalarNode)) {
                for (NodeTuple header : headerMapping.getValue()) {
                    headers.add(key(header) + ": " + text(header.getValueNode()).strip());
                }
            } else {
                errors.add(
                        field.getValueNode(),
                        path + ".headers",
                        "must map header names to strings, as in {Host: shop}");
            }
        }
        ProbeSpec.Builder check = ProbeSpec.newBuilder();
        new YamlMessageReader(errors)
                .read(new MappingNode(mapping.getTag(), probeFields, mapping.getFlowStyle()), path, check);
        return HealthChecks.withHeaders(check.build(), headers);
    }

    private List<Node> items(Node node, String path) {
        if (node instanceof SequenceNode list) {
            return list.getValue();
        }
        errors.add(node, path, "must be a list");
        return List.of();
    }

    private static String key(NodeTuple field) {
        return text(field.getKeyNode());
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }
}
