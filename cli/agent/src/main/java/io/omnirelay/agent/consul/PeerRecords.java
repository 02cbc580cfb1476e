package io.omnirelay.agent.consul;

import io.meshkit.domain.services.ServiceSelector;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.http.ApiException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stores a Consul instance in a peer record, and reads it back. The exact instance is JSON in the peer's annotations,
 * because Consul allows ids, tags and metadata that the fields of a peer do not. What fits is also copied into those
 * fields, for DNS, xDS and the SDK.
 */
final class PeerRecords {
    /** This annotation holds the number of parts of the JSON. Each part has this key, a dot and its number. */
    private static final String KEY = ServiceSelector.CONSUL_ANNOTATION;

    /** Changes with each write of a critical instance, which has no lease to show that its host is alive. */
    private static final String RENEWAL = KEY + ".renewal";

    private static final int PART_CHARS = 4000;
    private static final int TEXT_BYTES_MAX = 256;
    private static final int ID_CHARS_MAX = 48;

    /** Below the registry's limit of 64, to leave room for the labels of operators. */
    private static final int COPIED_MAX = 48;

    private PeerRecords() {}

    /** Returns NODE.ID. An id that needs changes to fit gets a hash as well, so that two ids never share a peer. */
    static String peerId(String node, String serviceId) {
        String safe = serviceId.replaceAll("[^\\w-]", "-");
        return safe.equals(serviceId) && safe.length() <= ID_CHARS_MAX
                ? node + "." + safe
                : node + "." + safe.substring(0, Math.min(safe.length(), ID_CHARS_MAX)) + "-"
                        + hash(serviceId).substring(0, 12);
    }

    static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }

    static Peer toPeer(CatalogInstance instance, String transport) {
        Service service = instance.service();
        Peer.Builder peer = Peer.newBuilder()
                .setId(peerId(instance.node().name(), service.id()))
                .setRole(service.name());
        // Consul takes any text as an address, such as a URL.
        String host = instance.address().replaceFirst("^\\[(.*)]$", "$1");
        if (service.port() > 0 && host.matches("[\\w.-]{1,253}|[0-9A-Fa-f.]*(:[0-9A-Fa-f.]*){2,7}")) {
            peer.addEndpointsBuilder()
                    .setTransport(transport)
                    .setAddress((host.contains(":") ? "[" + host + "]" : host) + ":" + service.port());
        }
        service.tags().stream()
                .filter(PeerRecords::fits)
                .distinct()
                .limit(COPIED_MAX)
                .forEach(peer::addCapabilities);
        RecordMeta.Builder meta = peer.getMetaBuilder();
        service.meta().entrySet().stream()
                .filter(entry -> fits(entry.getValue()))
                .limit(COPIED_MAX)
                .forEach(entry -> meta.putLabels(entry.getKey(), entry.getValue()));
        String json = ascii(ConsulJson.compact(instance).toString());
        int parts = Math.ceilDiv(json.length(), PART_CHARS);
        meta.putAnnotations(KEY, String.valueOf(parts));
        for (int i = 0; i < parts; i++) {
            meta.putAnnotations(
                    KEY + "." + i, json.substring(i * PART_CHARS, Math.min(json.length(), (i + 1) * PART_CHARS)));
        }
        return peer.setMeshVersion(meta.getLabelsOrDefault("version", "")).build();
    }

    static Peer renewed(Peer peer, Peer stored) {
        return peer.toBuilder()
                .setMeta(peer.getMeta().toBuilder()
                        .putAnnotations(RENEWAL, String.valueOf(stored.getMeta().getModRevision())))
                .build();
    }

    /** Returns when the agent last confirmed a critical instance. Empty for other peers. */
    static Optional<Instant> renewedAt(Peer peer) {
        return peer.getStatus() == PeerStatus.PEER_STATUS_LEFT
                        && Listing.isListed(peer)
                        && peer.getMeta().containsAnnotations(RENEWAL)
                ? Optional.of(
                        Instant.ofEpochSecond(peer.getMeta().getUpdatedAt().getSeconds()))
                : Optional.empty();
    }

    /** Returns the new record with what operators have added to the stored one. */
    static Peer keepingAdditions(Peer peer, Peer stored) {
        Map<String, String> labels = new HashMap<>(stored.getMeta().getLabelsMap());
        read(stored)
                .ifPresent(old -> labels.keySet().removeAll(old.service().meta().keySet()));
        labels.putAll(peer.getMeta().getLabelsMap());
        Map<String, String> annotations = new HashMap<>(stored.getMeta().getAnnotationsMap());
        annotations.keySet().removeIf(key -> key.startsWith(KEY));
        annotations.putAll(peer.getMeta().getAnnotationsMap());
        return peer.toBuilder()
                .setClusterId(stored.getClusterId())
                .setRegion(stored.getRegion())
                .setZone(stored.getZone())
                .setMeta(RecordMeta.newBuilder().putAllLabels(labels).putAllAnnotations(annotations))
                .build();
    }

    /**
     * Returns the instance that is stored in the peer, if any. Whoever registers a peer can write its annotations, so
     * an instance is ignored if it claims another's identity, or the state of a whole node.
     */
    static Optional<CatalogInstance> read(Peer peer) {
        RecordMeta meta = peer.getMeta();
        String parts = meta.getAnnotationsOrDefault(KEY, "");
        if (!parts.matches("\\d\\d?")) {
            return Optional.empty();
        }
        String json = IntStream.range(0, Integer.parseInt(parts))
                .mapToObj(i -> meta.getAnnotationsOrDefault(KEY + "." + i, ""))
                .collect(Collectors.joining());
        try {
            CatalogInstance instance = ConsulJson.readInstance(Fields.parse(json));
            Service service = instance.service();
            boolean isGenuine = peer.getId().equals(peerId(instance.node().name(), service.id()))
                    && peer.getRole().equals(service.name())
                    && ServiceDefinition.isValid(service)
                    && instance.checks().stream()
                            .noneMatch(check -> check.ofNode() || CheckDefinition.isReserved(check.id()));
            return isGenuine ? Optional.of(instance) : Optional.empty();
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    /** Returns the fields that {@link Listing} uses. {@code hasInstance} says whether {@link #read} finds one. */
    static Peer servedFields(Peer peer, boolean hasInstance) {
        Peer.Builder served = Peer.newBuilder()
                .setId(peer.getId())
                .setRole(peer.getRole())
                .setStatus(peer.getStatus())
                .setAdminState(peer.getAdminState())
                .setQuarantined(peer.getQuarantined())
                .setDown(peer.getDown());
        RecordMeta.Builder meta = served.getMetaBuilder()
                .setCreateRevision(peer.getMeta().getCreateRevision())
                .setModRevision(peer.getMeta().getModRevision());
        if (hasInstance) {
            peer.getMeta().getAnnotationsMap().forEach((key, value) -> {
                if (key.startsWith(KEY)) {
                    meta.putAnnotations(key, value);
                }
            });
        } else {
            meta.putAllLabels(peer.getMeta().getLabelsMap());
            served.addAllCapabilities(peer.getCapabilitiesList());
            peer.getEndpointsList().stream().limit(1).forEach(served::addEndpoints);
        }
        return served.build();
    }

    private static boolean fits(String text) {
        return text.matches("\\P{C}+") && text.getBytes(StandardCharsets.UTF_8).length <= TEXT_BYTES_MAX;
    }

    /** Escapes other characters than ASCII, so that the JSON can be split anywhere. */
    static String ascii(String json) {
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c < 0x7F) {
                escaped.append(c);
            } else {
                escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        return escaped.toString();
    }
}
