package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The endpoint categories of the transport policy, which determines the transports (such as HTTP/3 or gRPC) and
 * encodings that clients may use. Each category defines which of them it allows and prefers by default. The defaults
 * are defined in code so that no configuration can loosen them. Immutable.
 */
public final class Categories {
    /** The services of the registry's API. */
    public static final String CONTROL_PLANE = "control-plane";

    /** Endpoints that report on a node: metrics, detailed health, transport statistics and the API description. */
    public static final String DIAGNOSTICS = "diagnostics";

    /** Traffic between the registry's own servers. The policy cannot grant exceptions for it. */
    public static final String INTERNAL = "internal";

    private static final List<PolicyTransport> EVERY_TRANSPORT = List.of(PolicyTransport.values());

    /**
     * The built-in categories. The arguments of each are its name, allowed transports, preferred transports, allowed
     * encodings, preferred encodings, and whether the policy may grant exceptions for it.
     */
    private static final Categories DEFAULTS = new Categories(Map.of())
            .with(new Category(
                    CONTROL_PLANE,
                    EVERY_TRANSPORT,
                    List.of(PolicyTransport.HTTP3, PolicyTransport.GRPC_H3, PolicyTransport.GRPC),
                    List.of(Encoding.PROTOBUF, Encoding.JSON),
                    List.of(Encoding.PROTOBUF),
                    true))
            .with(new Category(
                    DIAGNOSTICS,
                    EVERY_TRANSPORT,
                    EVERY_TRANSPORT,
                    Arrays.asList(Encoding.values()),
                    Arrays.asList(Encoding.values()),
                    true))
            .with(new Category(
                    INTERNAL,
                    List.of(PolicyTransport.GRPC),
                    List.of(PolicyTransport.GRPC),
                    List.of(Encoding.PROTOBUF),
                    List.of(Encoding.PROTOBUF),
                    false));

    private final TreeMap<String, Category> byName;

    private Categories(Map<String, Category> byName) {
        this.byName = new TreeMap<>(byName);
    }

    /** Returns the three built-in categories. */
    public static Categories defaults() {
        return DEFAULTS;
    }

    /**
     * Returns a copy with the category added.
     *
     * @throws IllegalArgumentException if the name is already in use
     */
    public Categories with(Category category) {
        Categories copy = new Categories(byName);
        if (copy.byName.putIfAbsent(category.name(), category) != null) {
            throw new IllegalArgumentException("category " + category.name() + " already exists");
        }
        return copy;
    }

    public Optional<Category> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the sorted names. */
    public Set<String> names() {
        return byName.keySet();
    }
}
