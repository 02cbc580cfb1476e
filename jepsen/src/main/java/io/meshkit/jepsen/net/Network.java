package io.meshkit.jepsen.net;

import io.meshkit.process.ExternalPrograms;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * The virtual network of a fault test, with methods that partition it and drop packets. Node i has the address
 * 10.77.i.10 in its own network namespace, and the test runner, which routes between the nodes, has 10.77.i.1 on the
 * same link.
 *
 * <p>Loopback addresses in a single namespace would not work: every such connection has the source 127.0.0.1, so a
 * filter could not tell which node sent a packet.
 *
 * <p>Works only inside a {@link io.meshkit.process.Sandbox}, a set of Linux namespaces in which the runner may
 * configure the network. Thread-safe.
 */
public final class Network implements AutoCloseable {
    private static final String FORWARDING = "/proc/sys/net/ipv4/ip_forward";
    private static final long NAMESPACE_TIMEOUT_MS = 10_000;

    private final SequencedMap<String, String> addresses = new LinkedHashMap<>();
    private final SequencedMap<String, Process> namespaceHolders = new LinkedHashMap<>();

    private Network() {}

    /** Creates the links; all nodes can reach each other. */
    public static Network create(List<String> nodes) throws IOException, InterruptedException {
        Network network = new Network();
        try {
            ExternalPrograms.run("ip", "link", "set", "lo", "up");
            Files.writeString(Path.of(FORWARDING), "1");
            for (int i = 1; i <= nodes.size(); i++) {
                network.add(nodes.get(i - 1), i);
            }
            ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.tableDefinition());
            return network;
        } catch (IOException | InterruptedException | RuntimeException e) {
            network.close();
            throw e;
        }
    }

    /** Adds a node or another host, connected to all others. */
    public synchronized void addHost(String node) throws IOException, InterruptedException {
        add(node, namespaceHolders.size() + 1);
    }

    private synchronized void add(String node, int number) throws IOException, InterruptedException {
        // This process keeps the namespace alive while the node is down. It exits when our pipe to it closes.
        Process holder = new ProcessBuilder("unshare", "--net", "cat")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        namespaceHolders.put(node, holder);
        awaitNamespace(holder);
        String subnet = "10.77." + number;
        addresses.put(node, subnet + ".10");
        String hostInterface = "n" + number;
        String pid = Long.toString(holder.pid());
        ExternalPrograms.run("ip", "link", "add", hostInterface, "type", "veth", "peer", "name", "eth0", "netns", pid);
        ExternalPrograms.run("ip", "addr", "add", subnet + ".1/24", "dev", hostInterface);
        ExternalPrograms.run("ip", "link", "set", hostInterface, "up");
        runInNamespace(node, "ip", "link", "set", "lo", "up");
        runInNamespace(node, "ip", "addr", "add", subnet + ".10/24", "dev", "eth0");
        runInNamespace(node, "ip", "link", "set", "eth0", "up");
        runInNamespace(node, "ip", "route", "add", "default", "via", subnet + ".1");
    }

    private static void awaitNamespace(Process holder) throws IOException, InterruptedException {
        Path ownNamespace = Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
        long start = System.nanoTime();
        while (holder.isAlive() && (System.nanoTime() - start) / 1_000_000 < NAMESPACE_TIMEOUT_MS) {
            if (!Files.readSymbolicLink(Path.of("/proc/" + holder.pid() + "/ns/net"))
                    .equals(ownNamespace)) {
                return;
            }
            Thread.sleep(2);
        }
        throw new IOException("failed to create a network namespace");
    }

    private String runInNamespace(String node, String... command) throws IOException {
        List<String> fullCommand = new ArrayList<>(commandPrefix(node));
        fullCommand.addAll(List.of(command));
        return ExternalPrograms.run(fullCommand, ExternalPrograms.NO_INPUT);
    }

    /** Returns the prefix that runs a command in the node's namespace. It execs the command, keeping the pid. */
    public synchronized List<String> commandPrefix(String node) {
        Process holder = namespaceHolders.get(node);
        if (holder == null) {
            throw new IllegalArgumentException("unknown node " + node);
        }
        return List.of("nsenter", "--net=/proc/" + holder.pid() + "/ns/net", "--");
    }

    /** Returns each node's IP address, in the order of creation. */
    public synchronized SequencedMap<String, String> addresses() {
        return new LinkedHashMap<>(addresses);
    }

    /** Drops all packets on these links, replacing the previous set. */
    public void block(Collection<Link> links) throws IOException {
        ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.block(links, addresses()));
    }

    /**
     * Drops the requests sent over these links, replacing the previous set. Responses sent over them still pass, so
     * calls in the opposite direction work.
     */
    public void blockRequests(Collection<Link> links) throws IOException {
        ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.blockRequests(links, addresses()));
    }

    /** Drops this percentage of the packets on these links, replacing the previous set. */
    public void setPacketLoss(Collection<Link> links, int percent) throws IOException {
        ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.packetLoss(links, addresses(), percent));
    }

    /** Drops all packets from and to these hosts, replacing the previous set. */
    public void isolate(Collection<String> names) throws IOException {
        ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.isolate(names, addresses()));
    }

    /**
     * Drops the packets of the connections that exist now, as a firewall does that has forgotten them. New ones work.
     *
     * @param nodes the nodes whose connections to others are affected, besides those of the test's own clients
     */
    public void silenceConnections(Collection<String> nodes) throws IOException {
        StringBuilder connections = new StringBuilder(ExternalPrograms.run("ss", "-Htun"));
        for (String node : nodes) {
            connections.append('\n').append(runInNamespace(node, "ss", "-Htun"));
        }
        ExternalPrograms.run(
                List.of("nft", "-f", "-"), NftRules.silence(NftRules.parseClientSockets(connections.toString())));
    }

    /** Ends {@link #silenceConnections}, and returns the number of packets that it has ever dropped. */
    public long endSilence() throws IOException {
        ExternalPrograms.run(List.of("nft", "-f", "-"), NftRules.silence(List.of()));
        return readCounter("silent");
    }

    /** Limits what the node sends, with a queue of 100 ms. */
    public void limitBandwidth(String node, int kilobits) throws IOException {
        runInNamespace(
                node,
                "tc",
                "qdisc",
                "add",
                "dev",
                "eth0",
                "root",
                "tbf",
                "rate",
                kilobits + "kbit",
                "burst",
                "2k",
                "latency",
                "100ms");
    }

    /** Ends {@link #limitBandwidth}, and returns how often a packet had to wait. */
    public long endBandwidthLimit(String node) throws IOException {
        String statistics = runInNamespace(node, "tc", "-s", "-j", "qdisc", "show", "dev", "eth0");
        runInNamespace(node, "tc", "qdisc", "del", "dev", "eth0", "root");
        return JsonTrees.parse(statistics)
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("overlimits")
                .getAsLong();
    }

    /** Stops dropping packets. */
    public void heal() throws IOException {
        block(Set.of());
        blockRequests(Set.of());
        setPacketLoss(Set.of(), 0);
        isolate(Set.of());
        endSilence();
    }

    /** Returns the number of packets that {@link #block} and {@link #blockRequests} have dropped. */
    public long blockedPacketCount() throws IOException {
        return readCounter("blocked");
    }

    /** Returns the number of packets that {@link #setPacketLoss} has dropped. */
    public long lostPacketCount() throws IOException {
        return readCounter("lost");
    }

    /** Returns the number of packets that {@link #isolate} has dropped. */
    public long isolatedPacketCount() throws IOException {
        // "apart" is the name of the nftables counter for isolated hosts.
        return readCounter("apart");
    }

    private static long readCounter(String counter) throws IOException {
        return NftRules.parsePacketCount(ExternalPrograms.run("nft", "-j", "list", "counters"), counter);
    }

    /** Removes the links. */
    @Override
    public synchronized void close() {
        namespaceHolders.values().forEach(Process::destroyForcibly);
    }
}
