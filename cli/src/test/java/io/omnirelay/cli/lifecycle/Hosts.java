package io.omnirelay.cli.lifecycle;

import io.meshkit.client.Endpoint;
import io.meshkit.storage.DurableFiles;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The machines of the members. Each has its own loopback address. */
final class Hosts {
    private final Path directory;
    private final Network network;
    private final Operator operator;
    private final Clocks clocks;
    private final List<Host> members = new ArrayList<>();
    private int addresses;
    private int machines;
    private int names;

    /** The addresses {@code 127.0.SUBNET.*}, and the base port of every node. */
    record Network(int subnet, int port) {
        private static final int SECOND_REGION_OFFSET = 128;

        Network ofSecondRegion() {
            return new Network(subnet + SECOND_REGION_OFFSET, port);
        }

        static Network of(int subnet) {
            Integer port = Integer.getInteger("lifecycle.port");
            return new Network(subnet, port == null ? TestPorts.base(1) : port);
        }
    }

    private interface Action {
        void run(Host host) throws Exception;
    }

    Hosts(Path directory, Network network, Operator operator, Clocks clocks) {
        this.directory = directory;
        this.network = network;
        this.operator = operator;
        this.clocks = clocks;
    }

    /** The oldest first. */
    List<Host> members() {
        return List.copyOf(members);
    }

    /** The options that give so many nodes new addresses. */
    String newAddresses(int count) {
        return "--base-port " + network.port() + " --host "
                + Stream.generate(this::newAddress).limit(count).collect(Collectors.joining(","));
    }

    private String newAddress() {
        return "127.0." + network.subnet() + "." + ++addresses;
    }

    /** Creates the files of a quorum. */
    void init(int count) throws IOException {
        DurableFiles.deleteTree(operator.directory());
        operator.ok("quorum init --data " + operator.directory() + " " + newAddresses(count));
    }

    /** Starts the quorum that {@link #init} has created. */
    void launch() throws Exception {
        install(List.of());
        forAll(members, host -> host.start(clocks, true));
        awaitReady(members);
    }

    /**
     * Gives each member its files from the quorum's directory.
     *
     * @param kept the machines that are not replaced by empty ones
     */
    void install(List<Host> kept) throws IOException {
        members.clear();
        for (Endpoint member : operator.members()) {
            Path machine = newMachine();
            Host host = kept.stream()
                    .filter(each -> each.name().equals(member.node()))
                    .findFirst()
                    .orElse(new Host(member.node(), machine, machine.resolve("node")));
            host.receive(operator.directory());
            members.add(host);
            names = Math.max(names, Integer.parseInt(member.node().substring("node-".length())));
        }
    }

    private Path newMachine() {
        return directory.resolve("machine-" + ++machines);
    }

    void start() throws Exception {
        start(members);
    }

    void start(List<Host> some) throws Exception {
        forAll(some, host -> host.start(clocks, false));
        awaitReady(some);
    }

    private static void awaitReady(List<Host> hosts) {
        for (Host host : hosts) {
            Waits.until(host.name() + " is ready", host.node()::isReady);
        }
    }

    /** Adds a member by a join token. */
    Host add() throws Exception {
        String name = "node-" + ++names;
        String address = newAddress();
        Path machine = newMachine();
        Path token = operator.secret("mesh bootstrap issue-token --member " + name + " --host " + address);
        operator.ok("quorum join " + name + " --server " + operator.server() + " --token-file " + token + " --data "
                + machine + " --base-port " + network.port());
        Host host = new Host(name, machine, machine.resolve(name));
        members.add(host);
        host.start(clocks, true);
        operator.eventually("quorum members add " + name + " --host " + address + " --base-port " + network.port());
        awaitReady(members);
        return host;
    }

    Host removeOldest() {
        Host oldest = members.getFirst();
        makeLeader(members.getLast());
        operator.ok("quorum members remove " + oldest.name() + " --yes");
        Waits.until(oldest.name() + " stops", oldest.node()::isRemoved);
        oldest.stop();
        members.remove(oldest);
        return oldest;
    }

    /** The command is refused until the leader has given up adding the member. */
    void removeStopped(Host host) {
        operator.eventually("quorum members remove " + host.name() + " --yes");
        members.remove(host);
    }

    /** With fewer than three members, the others could not give the data back, so the member keeps it. */
    void loseDisk(Host host) throws Exception {
        host.stop();
        if (members.size() >= 3) {
            DurableFiles.deleteTree(host.data());
        }
        start(List.of(host));
        makeLeader(host);
    }

    void makeLeader(Host host) {
        operator.eventually("quorum transfer-leadership " + host.name());
    }

    /** At the same time, because a node that starts or stops waits for the others. */
    private static void forAll(List<Host> hosts, Action action) throws InterruptedException, ExecutionException {
        List<Callable<Host>> tasks = hosts.stream()
                .<Callable<Host>>map(host -> () -> {
                    action.run(host);
                    return host;
                })
                .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Host> done : threads.invokeAll(tasks)) {
                done.get();
            }
        }
    }

    void stop() throws InterruptedException, ExecutionException {
        forAll(members, Host::stop);
    }
}
