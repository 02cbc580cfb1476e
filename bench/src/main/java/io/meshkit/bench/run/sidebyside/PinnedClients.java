package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.run.loop.BenchmarkTarget;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.SystemUnderTest;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The clients with which a system is measured at its leader or at a follower. Not thread-safe. */
final class PinnedClients implements BenchmarkTarget.Pinning {
    private final SystemUnderTest system;
    private final Dataset dataset;
    private final String transport;
    private final Via via;
    private final Driver anyNodeClient;
    private final RecoveryTimer recoveryTimer;
    private final Map<String, Driver> clientsByNode = new HashMap<>();

    /** Opens no client yet. {@code anyNodeClient} serves to find the leader, and remains the caller's to close. */
    PinnedClients(SystemUnderTest system, Dataset dataset, String transport, Via via, Driver anyNodeClient) {
        this.system = system;
        this.dataset = dataset;
        this.transport = transport;
        this.via = via;
        this.anyNodeClient = anyNodeClient;
        this.recoveryTimer = new RecoveryTimer(dataset);
    }

    @Override
    public String findLeader() throws IOException, InterruptedException {
        return recoveryTimer.findLeader(anyNodeClient);
    }

    @Override
    public String chooseNode(String leader) {
        return via == Via.LEADER
                ? leader
                : system.nodeNames().stream()
                        .filter(node -> !node.equals(leader))
                        .findFirst()
                        .orElseThrow();
    }

    @Override
    public Driver clientOf(String node) throws IOException, InterruptedException {
        Driver client = clientsByNode.get(node);
        if (client == null) {
            client = system.openDriver(dataset, transport, List.of(node));
            clientsByNode.put(node, client);
            RecoveryTimer.awaitLocalRead(client, node);
        }
        return client;
    }

    @Override
    public void close() {
        clientsByNode.values().forEach(Driver::close);
    }
}
