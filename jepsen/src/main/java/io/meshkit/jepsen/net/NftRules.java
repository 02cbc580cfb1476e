package io.meshkit.jepsen.net;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.process.Conditions;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates the nftables scripts with which a fault test's network drops packets, and parses nft's counters.
 *
 * <p>The rules consult five sets. Three contain links, as (source, destination) pairs: {@code blocked} links drop all
 * packets, {@code unheard} links drop only requests, and {@code lossy} links drop a percentage. The set {@code apart}
 * contains the addresses of fully isolated hosts, and {@code silent} the clients' ends of single connections. Link rules are in the forward hook, which only packets between nodes
 * pass through.
 */
final class NftRules {
    private static final String TABLE = "inet jepsen";
    private static final String BLOCKED_SET = "blocked";
    private static final String LOSSY_SET = "lossy";
    private static final String ISOLATED_SET = "apart";

    private static final Pattern CLIENT_SOCKET = Pattern.compile("(?m)^.*?(10\\.77\\.\\d+\\.\\d+)]?:(\\d+)");

    private NftRules() {}

    /**
     * Returns the script that creates the table. Packets to ports below 32768 (not ephemeral) count as requests. For
     * the test runner's clients, the input chain drops an isolated host's responses, because dropping their outgoing
     * packets would give them an immediate error instead of a timeout. A delayed packet is forwarded twice, and
     * filtered only the first time.
     */
    static String tableDefinition() {
        return """
                table inet jepsen {
                  set blocked { type ipv4_addr . ipv4_addr; }
                  set lossy { type ipv4_addr . ipv4_addr; }
                  set apart { type ipv4_addr; }
                  set unheard { type ipv4_addr . ipv4_addr; }
                  set silent { type ipv4_addr . inet_service; }
                  counter silent { }
                  counter blocked { }
                  counter lost { }
                  counter apart { }
                  chain loss { }
                  chain forward {
                    type filter hook forward priority 0; policy accept;
                    iifname "DELAY_DEVICE" accept
                    ip saddr . ip daddr @blocked counter name "blocked" drop
                    ip saddr . ip daddr @unheard meta l4proto { tcp, udp } th dport < 32768 counter name "blocked" drop
                    meta l4proto { tcp, udp } ip saddr . th sport @silent counter name "silent" drop
                    meta l4proto { tcp, udp } ip daddr . th dport @silent counter name "silent" drop
                    ip saddr . ip daddr @lossy jump loss
                    ip saddr @apart counter name "apart" drop
                    ip daddr @apart counter name "apart" drop
                  }
                  # The runner's own clients get no answers. To drop what they send would give them an error instead.
                  chain input {
                    type filter hook input priority 0; policy accept;
                    meta l4proto { tcp, udp } ip daddr . th dport @silent counter name "silent" drop
                    ip saddr @apart counter name "apart" drop
                  }
                }
                """.replace("DELAY_DEVICE", Conditions.DEVICE);
    }

    /** Returns a script that atomically replaces the links that drop all packets. */
    static String block(Collection<Link> links, Map<String, String> addresses) {
        return replaceLinkSet(BLOCKED_SET, links, addresses);
    }

    /** Returns a script that replaces the links that drop requests. Responses go to ephemeral ports, and pass. */
    static String blockRequests(Collection<Link> links, Map<String, String> addresses) {
        return replaceLinkSet("unheard", links, addresses);
    }

    /** Returns a script that atomically replaces the lossy links. */
    static String packetLoss(Collection<Link> links, Map<String, String> addresses, int percent) {
        return "flush chain " + TABLE + " loss\n"
                + "add rule " + TABLE + " loss numgen random mod 100 < " + percent + " counter name \"lost\" drop\n"
                + replaceLinkSet(LOSSY_SET, links, addresses);
    }

    /** Returns a script that atomically replaces the isolated hosts. */
    static String isolate(Collection<String> names, Map<String, String> addresses) {
        return replaceSet(
                ISOLATED_SET,
                names.stream().map(name -> address(addresses, name)).toList());
    }

    /** Returns a script that replaces the silent connections, each given by its client's address and port. */
    static String silence(Collection<String> sockets) {
        return "flush set " + TABLE + " silent\n"
                + sockets.stream()
                        .map(socket -> "add element " + TABLE + " silent { " + socket.replace(":", " . ") + " }\n")
                        .collect(Collectors.joining());
    }

    /** Returns the local addresses with an ephemeral port in the test's network, from the output of {@code ss -Htun}. */
    static List<String> parseClientSockets(String connections) {
        return CLIENT_SOCKET
                .matcher(connections)
                .results()
                .filter(socket -> Integer.parseInt(socket.group(2)) >= 32_768)
                .map(socket -> socket.group(1) + ":" + socket.group(2))
                .toList();
    }

    private static String replaceLinkSet(String set, Collection<Link> links, Map<String, String> addresses) {
        return replaceSet(
                set,
                links.stream()
                        .map(link -> address(addresses, link.from()) + " . " + address(addresses, link.to()))
                        .toList());
    }

    private static String replaceSet(String set, List<String> elements) {
        String flushCommand = "flush set " + TABLE + " " + set + "\n";
        return elements.isEmpty()
                ? flushCommand
                : flushCommand + "add element " + TABLE + " " + set + " { " + String.join(", ", elements) + " }\n";
    }

    private static String address(Map<String, String> addresses, String node) {
        String address = addresses.get(node);
        if (address == null) {
            throw new IllegalArgumentException("unknown node " + node);
        }
        return address;
    }

    /**
     * Returns the packet count of a named counter.
     *
     * @param json the output of {@code nft -j list counters}
     * @throws IllegalArgumentException if the counter is missing
     */
    static long parsePacketCount(String json, String counter) {
        for (JsonElement element : JsonTrees.parse(json).getAsJsonObject().getAsJsonArray("nftables")) {
            JsonObject counterJson = element.getAsJsonObject().getAsJsonObject("counter");
            if (counterJson != null && counterJson.get("name").getAsString().equals(counter)) {
                return counterJson.get("packets").getAsLong();
            }
        }
        throw new IllegalArgumentException("no counter " + counter + " in " + json);
    }
}
