package io.omnirelay.cli.ops.drain;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.cli.common.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The selector of {@code mesh peers drain} and {@code resume}. It matches peers (service instances) by labels, and by
 * the fields zone, region, role and cluster, for example {@code zone=a,tier in (gold,silver)}. The server filters by
 * labels, and this class by fields.
 */
final class FleetSelector {
    /** A comma outside of parentheses. */
    private static final Pattern COMMA = Pattern.compile(",(?![^(]*\\))");

    private static final Pattern FIELD = Pattern.compile("\\s*(zone|region|role|cluster)\\s*==?\\s*(\\S+)\\s*");
    private static final Map<String, Function<Peer, String>> FIELDS = Map.of(
            "zone", Peer::getZone, "region", Peer::getRegion, "role", Peer::getRole, "cluster", Peer::getClusterId);

    private final String text;
    private final String labelSelector;
    private final Predicate<Peer> fieldFilter;

    private FleetSelector(String text, String labelSelector, Predicate<Peer> fieldFilter) {
        this.text = text;
        this.labelSelector = labelSelector;
        this.fieldFilter = fieldFilter;
    }

    static FleetSelector parse(String text) {
        StringJoiner labelSelector = new StringJoiner(",");
        List<Predicate<Peer>> fieldFilter = new ArrayList<>();
        for (String term : COMMA.split(text, -1)) {
            Matcher field = FIELD.matcher(term);
            Function<Peer, String> getter = field.matches() ? FIELDS.get(field.group(1)) : null;
            if (getter == null) {
                labelSelector.add(term);
            } else {
                String key = field.group(1);
                String expectedValue = field.group(2);
                // A label with the same name as the field matches too.
                fieldFilter.add(peer -> expectedValue.equals(getter.apply(peer))
                        || expectedValue.equals(peer.getMeta().getLabelsMap().get(key)));
            }
        }
        return new FleetSelector(
                text, labelSelector.toString(), fieldFilter.stream().reduce(peer -> true, Predicate::and));
    }

    /** As {@link #peers}, but fails with NOT_FOUND if none matches. */
    List<Peer> requirePeers(Session session) {
        List<Peer> peers = peers(session);
        if (peers.isEmpty()) {
            throw RegistryException.of(
                    ErrorCode.NOT_FOUND,
                    "no peer matches " + text,
                    "To list the peers, run: omnirelay mesh peers list -o wide");
        }
        return peers;
    }

    /** Fetches the matching peers, in order of id. */
    List<Peer> peers(Session session) {
        return session.visible()
                .list(
                        PeerServiceGrpc.getListPeersMethod(),
                        ListPeersRequest.newBuilder()
                                .setPage(PageRequest.newBuilder().setSize(500))
                                .setLabelSelector(labelSelector)
                                .build(),
                        Peer.class)
                .filter(fieldFilter)
                .toList();
    }

    String text() {
        return text;
    }

    /** Returns true if this selector has every condition of the other one, and so selects no more than that. */
    boolean narrows(String other) {
        return conditions(text).containsAll(conditions(other));
    }

    private static List<String> conditions(String selector) {
        return COMMA.splitAsStream(selector)
                .map(term -> term.replaceAll("\\s", "").replace("==", "="))
                .toList();
    }
}
