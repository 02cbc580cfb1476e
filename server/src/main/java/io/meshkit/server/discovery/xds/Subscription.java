package io.meshkit.server.discovery.xds;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.Sets;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One xDS (Envoy service discovery) client's subscription to one resource type: the names that it wants, the versions
 * that it has, and the responses that it has not yet acknowledged. {@link #next} computes the next response from these.
 * The <em>root</em> types, clusters and listeners, support wildcards, and each state-of-the-world response must repeat
 * all their resources.
 *
 * <p>There is no queue. While a response is unacknowledged, changes only mark names as dirty, so a slow client skips
 * intermediate states and costs no extra memory. Not thread-safe.
 */
final class Subscription {
    private static final int NAMES_MAX = 20_000;
    private static final int NAME_LENGTH_MAX = 512;
    private static final int UNACKNOWLEDGED_MAX = 8;

    /** Versions that a client reports are truncated to this length to bound memory. The registry's own are shorter. */
    private static final int VERSION_LENGTH_MAX = 32;

    /** The estimated heap size of one collection entry. Also used for the overhead of one string. */
    private static final int ENTRY_BYTES = 40;

    /** Bodies up to this size are left out of the heap estimate, because most are shared with other streams. */
    private static final int UNCOUNTED_BODY_BYTES_MAX = 1_024;

    private static final CharMatcher LATIN_1 = CharMatcher.inRange(Character.MIN_VALUE, (char) 0xFF);

    private final ResourceType type;

    /** The subscribed names. Each maps to itself, so that the other collections can share the string. */
    private final Map<String, String> names = new HashMap<>();

    /** The resources that the client has. Bodies are retained only if every response must repeat them. */
    private final Map<String, EncodedResource> clientResources = new TreeMap<>();

    /** The names whose resources may differ from what the client has. */
    private final Set<String> dirtyNames = new TreeSet<>();

    /** The names that must be sent even if they are unchanged. */
    private final Set<String> forcedNames = new HashSet<>();

    /** The changed names of each response, by its nonce. */
    private final LinkedHashMap<String, List<String>> unacknowledgedResponses = new LinkedHashMap<>();

    private final Map<String, String> nackReasons = new HashMap<>();
    private boolean receivedFirstRequest;
    private boolean hasNamedResources;
    private boolean allDirty;
    private boolean awaitingAck;
    private long responseCount;

    /** The estimated heap size of the resource names that the client has supplied and that are still retained. */
    private long textBytes;

    private long bodyBytesMax;

    /**
     * A response to send.
     *
     * @param all every resource that the client has afterwards
     */
    record Update(String nonce, List<EncodedResource> changed, List<String> removed, Collection<EncodedResource> all) {}

    Subscription(ResourceType type) {
        this.type = type;
    }

    /** Applies a state-of-the-world request. An empty list is a wildcard, until the client has named any resource. */
    void applyStateOfTheWorldRequest(List<String> requestedNames) {
        hasNamedResources |= !requestedNames.isEmpty();
        Set<String> newNames =
                hasNamedResources || !type.isRoot() ? new HashSet<>(requestedNames) : Set.of(ResourceNames.WILDCARD);
        Set<String> previousNames = names.keySet();
        if (!newNames.equals(previousNames)) {
            updateSubscribedNames(
                    List.copyOf(Sets.difference(newNames, previousNames)),
                    List.copyOf(Sets.difference(previousNames, newNames)));
        }
    }

    /**
     * Applies a delta request.
     *
     * @param versions the versions that the client has from an earlier stream
     */
    void applyDeltaRequest(List<String> subscribe, List<String> unsubscribe, Map<String, String> versions) {
        if (!subscribe.isEmpty() || !unsubscribe.isEmpty()) {
            updateSubscribedNames(subscribe, unsubscribe);
        } else if (!receivedFirstRequest && type.isRoot()) {
            updateSubscribedNames(List.of(ResourceNames.WILDCARD), List.of());
        }
        if (!receivedFirstRequest) {
            versions.forEach((name, version) -> {
                if (isSubscribedTo(name)) {
                    String internedName = intern(name);
                    clientResources.put(
                            internedName,
                            EncodedResource.withoutBody(internedName, Ascii.truncate(version, VERSION_LENGTH_MAX, "")));
                    // Envoy finishes warming a changed cluster only when it receives its endpoints, even unchanged
                    // ones. The cluster may have changed on an earlier stream, so endpoints are always sent again.
                    if (type != ResourceType.ENDPOINTS) {
                        forcedNames.remove(name);
                    }
                }
            });
            updateTextBytes();
        }
        receivedFirstRequest = true;
    }

    private void updateSubscribedNames(List<String> subscribe, List<String> unsubscribe) {
        List<String> unsubscribedNames =
                unsubscribe.stream().filter(names::containsKey).toList();
        unsubscribedNames.forEach(names::remove);
        subscribe.forEach(name -> names.putIfAbsent(name, name));
        allDirty |= subscribe.contains(ResourceNames.WILDCARD);
        subscribe.forEach(this::forceSend);
        // Resend unsubscribed names that a wildcard still covers, because the client cannot know whether it does.
        unsubscribedNames.forEach(this::forceSend);
        for (Set<String> collection :
                List.of(clientResources.keySet(), dirtyNames, forcedNames, nackReasons.keySet())) {
            collection.removeIf(name -> !isSubscribedTo(name));
        }
        unacknowledgedResponses.replaceAll((nonce, sent) ->
                sent.stream().filter(this::isSubscribedTo).map(this::intern).toList());
        updateTextBytes();
        if (Math.max(names.size(), forcedNames.size()) > NAMES_MAX) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the xDS subscription exceeds the limit of " + NAMES_MAX + " resources per type",
                    "Subscribe to fewer resources.");
        }
        if (subscribe.stream().anyMatch(name -> name.length() > NAME_LENGTH_MAX)) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "a resource name in the xDS subscription exceeds the limit of " + NAME_LENGTH_MAX + " characters",
                    "Use shorter names.");
        }
        // Stop waiting for an ACK: clients do not acknowledge a response that they no longer need.
        awaitingAck = false;
    }

    private String intern(String name) {
        return names.getOrDefault(name, name);
    }

    private void updateTextBytes() {
        // With a wildcard, client-supplied names can also be retained in clientResources (from its initial versions)
        // and in dirtyNames (from unsubscribing), so count those too.
        Set<String> wildcardNames = wantsAllClusters() ? Sets.union(clientResources.keySet(), dirtyNames) : Set.of();
        textBytes = Sets.union(names.keySet(), wildcardNames).stream()
                .mapToLong(name -> ENTRY_BYTES + (long) name.length() * (LATIN_1.matchesAllOf(name) ? 1 : 2))
                .sum();
    }

    /** Returns the estimated heap size of this subscription. */
    long estimatedHeapBytes() {
        // A client resource counts as three entries, for the objects that it retains. Strings take up to two bytes per
        // character.
        long entries = names.size() + 3L * clientResources.size() + dirtyNames.size() + forcedNames.size();
        long sent =
                unacknowledgedResponses.values().stream().mapToLong(List::size).sum();
        return textBytes
                + entries * ENTRY_BYTES
                + sent * Integer.BYTES
                + (long) nackReasons.size() * (2 * ENTRY_BYTES + 2 * XdsStream.CLIENT_TEXT_LENGTH_MAX)
                + (bodyBytesMax > UNCOUNTED_BODY_BYTES_MAX ? bodyBytesMax * clientResources.size() : 0);
    }

    /**
     * Returns true if the client subscribes to the name. A wildcard matches only clusters: it is Envoy that uses
     * wildcards, and the registry's listeners are only for gRPC clients.
     */
    private boolean isSubscribedTo(String name) {
        return !name.equals(ResourceNames.WILDCARD) && (names.containsKey(name) || wantsAllClusters());
    }

    boolean wantsAllClusters() {
        return type == ResourceType.CLUSTER && names.containsKey(ResourceNames.WILDCARD);
    }

    void forceSend(String name) {
        if (isSubscribedTo(name)) {
            forcedNames.add(intern(name));
            dirtyNames.add(intern(name));
        }
    }

    /** Marks the changed resources as dirty. Returns true if the client wants any of them. */
    boolean markDirty(Set<String> changed) {
        boolean anySubscribed = false;
        for (String name : changed) {
            if (isSubscribedTo(name)) {
                dirtyNames.add(name);
                anySubscribed = true;
            }
        }
        return anySubscribed;
    }

    void markAllDirty() {
        allDirty = true;
    }

    /**
     * Records an ACK or NACK.
     *
     * @param nackReason the complete error message of a NACK, or null
     * @return false if the nonce is unknown or was already acknowledged
     */
    boolean acknowledge(String nonce, @Nullable String nackReason) {
        List<String> sent = unacknowledgedResponses.remove(nonce);
        if (sent == null) {
            return false;
        }
        // Nonces count the responses, so this stops waiting only if the latest one was acknowledged.
        awaitingAck &= !nonce.equals(Long.toString(responseCount));
        sent.forEach(nackReasons::remove);
        if (nackReason != null) {
            nackReasons.putAll(NackParser.rejectedResources(nackReason, sent, clientResources.keySet()));
        }
        return true;
    }

    boolean isAwaitingAck() {
        return awaitingAck;
    }

    boolean hasForcedSends() {
        return !forcedNames.isEmpty();
    }

    /** Returns true if there is nothing to send, and no response is unacknowledged. */
    boolean isSettled() {
        return !awaitingAck && !allDirty && dirtyNames.isEmpty();
    }

    /**
     * Returns the next response and records it as sent, or null if there is none. A rejected resource is sent again
     * only when it changes.
     *
     * @param mayRemove false to postpone the removal of resources
     * @param mayEmpty false to postpone the removal of a cluster's last endpoint
     */
    @Nullable
    Update next(ClientView view, boolean mayRemove, boolean mayEmpty) {
        if (awaitingAck || isSettled()) {
            return null;
        }
        if (allDirty) {
            allDirty = false;
            markDirty(names.keySet());
            markDirty(clientResources.keySet());
            if (wantsAllClusters()) {
                view.clusters().forEach(dirtyNames::add);
            }
        }
        List<EncodedResource> changed = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String name : List.copyOf(dirtyNames)) {
            // Null if the resource does not exist. While removals are postponed, such a name stays dirty.
            EncodedResource currentResource = view.get(type, name);
            boolean maySend = currentResource == null
                    ? mayRemove
                    : mayEmpty || type != ResourceType.ENDPOINTS || !view.lacksPeers(name);
            // Missing endpoints and routes are sent as empty resources. For other types, ClientView.empty returns null.
            if (maySend || !clientResources.containsKey(name) || forcedNames.contains(name)) {
                diffResource(
                        name,
                        currentResource == null ? ClientView.empty(type, name) : currentResource,
                        changed,
                        removed);
            }
        }
        // A client waits for the first response, even if that is empty.
        if (changed.isEmpty() && removed.isEmpty() && (responseCount > 0 || names.isEmpty())) {
            return null;
        }
        String nonce = Long.toString(++responseCount);
        unacknowledgedResponses.put(
                nonce, changed.stream().map(EncodedResource::name).toList());
        if (unacknowledgedResponses.size() > UNACKNOWLEDGED_MAX) {
            unacknowledgedResponses.pollFirstEntry();
        }
        awaitingAck = true;
        return new Update(nonce, changed, removed, clientResources.values());
    }

    /**
     * Records that the client will have the current resource (null if none), and adds it to the matching list if it
     * must be sent.
     */
    private void diffResource(
            String name,
            @Nullable EncodedResource currentResource,
            List<EncodedResource> changed,
            List<String> removed) {
        dirtyNames.remove(name);
        boolean isForced = forcedNames.remove(name);
        EncodedResource previous = currentResource == null
                ? clientResources.remove(name)
                : clientResources.put(name, formToRetain(currentResource));
        if (currentResource == null) {
            nackReasons.remove(name);
            if (isForced || previous != null) {
                removed.add(name);
            }
        } else if (isForced || previous == null || !previous.version().equals(currentResource.version())) {
            changed.add(currentResource);
        }
    }

    /** Drops the body where possible, so that an unresponsive client does not keep old versions in memory. */
    private EncodedResource formToRetain(EncodedResource resource) {
        if (!type.isRoot()) {
            return EncodedResource.withoutBody(resource.name(), resource.version());
        }
        bodyBytesMax = Math.max(bodyBytesMax, resource.body().getValue().size());
        return resource;
    }

    Set<String> clientResourceNames() {
        return clientResources.keySet();
    }

    /** Returns the client's NACK reasons, by resource name. */
    Map<String, String> nackReasons() {
        return nackReasons;
    }
}
