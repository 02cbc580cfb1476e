package io.meshkit.server.xds;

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
 * What one client wants and has of one type. It has no queue: while a response is unanswered, changes only mark names, so a
 * slow client skips states and costs no more memory. Not thread-safe.
 */
final class Subscription {
    private static final int NAMES_MAX = 20_000;
    private static final int NAME_LENGTH_MAX = 512;
    private static final int UNANSWERED_MAX = 8;

    /** Our versions are shorter, so a longer one cannot match. */
    private static final int VERSION_LENGTH_MAX = 32;

    /** Estimates of the heap for an entry of a collection, and for a string without its characters. */
    private static final int ENTRY_BYTES = 40;

    /** Bodies up to this size are not charged, because most of them are shared with other streams. */
    private static final int BODY_BYTES_FREE = 1_024;

    private static final CharMatcher LATIN_1 = CharMatcher.inRange(Character.MIN_VALUE, (char) 0xFF);

    private final ResourceType type;

    /** Each name maps to itself, so that the other collections can use the same string. */
    private final Map<String, String> names = new HashMap<>();

    /** Has bodies only if every response must repeat them. */
    private final Map<String, EncodedResource> held = new TreeMap<>();

    /** May differ from what the client holds. */
    private final Set<String> marked = new TreeSet<>();

    /** Are to be answered even if they do not differ. */
    private final Set<String> owed = new HashSet<>();

    /** The changed names of each response, by its nonce. */
    private final LinkedHashMap<String, List<String>> unanswered = new LinkedHashMap<>();

    private final Map<String, String> refusals = new HashMap<>();
    private boolean begun;
    private boolean everNamed;
    private boolean allMarked;
    private boolean waiting;
    private long responses;

    /** The strings that the client has sent and that are still in use. */
    private long textBytes;

    private long bodyBytesMax;

    /** @param all what the client holds afterwards */
    record Update(String nonce, List<EncodedResource> changed, List<String> removed, Collection<EncodedResource> all) {}

    Subscription(ResourceType type) {
        this.type = type;
    }

    /** State of the world: these are all that the client wants. None means all, until it has once named any. */
    void replace(List<String> wanted) {
        everNamed |= !wanted.isEmpty();
        Set<String> next = everNamed || !type.isRoot() ? new HashSet<>(wanted) : Set.of(ResourceNames.WILDCARD);
        Set<String> before = names.keySet();
        if (!next.equals(before)) {
            apply(List.copyOf(Sets.difference(next, before)), List.copyOf(Sets.difference(before, next)));
        }
    }

    /** Delta. @param versions of what the client has from an earlier stream */
    void change(List<String> subscribe, List<String> unsubscribe, Map<String, String> versions) {
        if (!subscribe.isEmpty() || !unsubscribe.isEmpty()) {
            apply(subscribe, unsubscribe);
        } else if (!begun && type.isRoot()) {
            apply(List.of(ResourceNames.WILDCARD), List.of());
        }
        if (!begun) {
            versions.forEach((name, version) -> {
                if (wants(name)) {
                    String known = shared(name);
                    held.put(
                            known, EncodedResource.withoutBody(known, Ascii.truncate(version, VERSION_LENGTH_MAX, "")));
                    owed.remove(name);
                }
            });
            countText();
        }
        begun = true;
    }

    private void apply(List<String> subscribe, List<String> unsubscribe) {
        List<String> dropped = unsubscribe.stream().filter(names::containsKey).toList();
        dropped.forEach(names::remove);
        subscribe.forEach(name -> names.putIfAbsent(name, name));
        allMarked |= subscribe.contains(ResourceNames.WILDCARD);
        subscribe.forEach(this::owe);
        // The client cannot know whether its wildcard covers them.
        dropped.forEach(this::owe);
        for (Set<String> each : List.of(held.keySet(), marked, owed, refusals.keySet())) {
            each.removeIf(name -> !wants(name));
        }
        unanswered.replaceAll((nonce, sent) ->
                sent.stream().filter(this::wants).map(this::shared).toList());
        countText();
        if (Math.max(names.size(), owed.size()) > NAMES_MAX
                || subscribe.stream().anyMatch(name -> name.length() > NAME_LENGTH_MAX)) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "a stream may name " + NAMES_MAX + " resources of a type, of " + NAME_LENGTH_MAX
                            + " characters each",
                    "subscribe to fewer");
        }
        // Clients do not answer a response for which they have no use any more.
        waiting = false;
    }

    private String shared(String name) {
        return names.getOrDefault(name, name);
    }

    private void countText() {
        // With a wildcard, the client can also name resources that it has, or that it unsubscribes from.
        Set<String> others = wantsAllClusters() ? Sets.union(held.keySet(), marked) : Set.of();
        textBytes = Sets.union(names.keySet(), others).stream()
                .mapToLong(name -> ENTRY_BYTES + (long) name.length() * (LATIN_1.matchesAllOf(name) ? 1 : 2))
                .sum();
    }

    /** An estimate of the heap that it takes. */
    long bytes() {
        long entries = names.size() + 3L * held.size() + marked.size() + owed.size();
        long sent = unanswered.values().stream().mapToLong(List::size).sum();
        return textBytes
                + entries * ENTRY_BYTES
                + sent * Integer.BYTES
                + (long) refusals.size() * (2 * ENTRY_BYTES + 2 * XdsStream.TEXT_MAX)
                + (bodyBytesMax > BODY_BYTES_FREE ? bodyBytesMax * held.size() : 0);
    }

    /** Listeners come by name only: they are gRPC's, and Envoy, which asks for all, could not use them. */
    private boolean wants(String name) {
        return !name.equals(ResourceNames.WILDCARD) && (names.containsKey(name) || wantsAllClusters());
    }

    boolean wantsAllClusters() {
        return type == ResourceType.CLUSTER && names.containsKey(ResourceNames.WILDCARD);
    }

    void owe(String name) {
        if (wants(name)) {
            owed.add(shared(name));
            marked.add(shared(name));
        }
    }

    /** @return whether the client wants any of them */
    boolean mark(Set<String> changed) {
        boolean any = false;
        for (String name : changed) {
            if (wants(name)) {
                marked.add(name);
                any = true;
            }
        }
        return any;
    }

    void markAll() {
        allMarked = true;
    }

    /**
     * @param refusal null: the client has accepted the response
     * @return false if there is no such response, or it was answered before
     */
    boolean answered(String nonce, @Nullable String refusal) {
        List<String> sent = unanswered.remove(nonce);
        if (sent == null) {
            return false;
        }
        waiting &= !nonce.equals(Long.toString(responses));
        if (refusal == null) {
            sent.forEach(refusals::remove);
        } else {
            sent.stream().filter(held::containsKey).forEach(name -> refusals.put(name, refusal));
        }
        return true;
    }

    boolean isWaiting() {
        return waiting;
    }

    boolean owesAny() {
        return !owed.isEmpty();
    }

    boolean isSettled() {
        return !waiting && !allMarked && marked.isEmpty();
    }

    /**
     * What to send now, which from then on counts as held; null: nothing. What a client has refused comes again when it changes.
     *
     * @param mayRemove false: the client keeps what is gone for now
     */
    @Nullable
    Update next(ClientView view, boolean mayRemove) {
        if (waiting || isSettled()) {
            return null;
        }
        if (allMarked) {
            allMarked = false;
            mark(names.keySet());
            mark(held.keySet());
            if (wantsAllClusters()) {
                view.clusters().forEach(marked::add);
            }
        }
        List<EncodedResource> changed = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String name : List.copyOf(marked)) {
            EncodedResource now = view.get(type, name);
            if (now != null || mayRemove || !held.containsKey(name) || owed.contains(name)) {
                compare(name, now == null ? ClientView.empty(type, name) : now, changed, removed);
            }
        }
        // A client waits for the first response, even if that is empty.
        if (changed.isEmpty() && removed.isEmpty() && (responses > 0 || names.isEmpty())) {
            return null;
        }
        String nonce = Long.toString(++responses);
        unanswered.put(nonce, changed.stream().map(EncodedResource::name).toList());
        if (unanswered.size() > UNANSWERED_MAX) {
            unanswered.pollFirstEntry();
        }
        waiting = true;
        return new Update(nonce, changed, removed, held.values());
    }

    private void compare(
            String name, @Nullable EncodedResource now, List<EncodedResource> changed, List<String> removed) {
        marked.remove(name);
        boolean isOwed = owed.remove(name);
        EncodedResource before = now == null ? held.remove(name) : held.put(name, kept(now));
        if (now == null) {
            refusals.remove(name);
            if (isOwed || before != null) {
                removed.add(name);
            }
        } else if (isOwed || before == null || !before.version().equals(now.version())) {
            changed.add(now);
        }
    }

    /** A client that does not answer would otherwise keep a whole old version of each resource alive. */
    private EncodedResource kept(EncodedResource resource) {
        if (!type.isRoot()) {
            return EncodedResource.withoutBody(resource.name(), resource.version());
        }
        bodyBytesMax = Math.max(bodyBytesMax, resource.body().getValue().size());
        return resource;
    }

    Set<String> held() {
        return held.keySet();
    }

    /** The client's reason, by resource. */
    Map<String, String> refusals() {
        return refusals;
    }
}
