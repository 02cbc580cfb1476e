package io.meshkit.server.process;

import io.meshkit.process.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Ports for this module's tests. No port is handed out twice, because a node that is down still needs its ports. */
public final class TestPorts {
    private static final int FROM = 15_000;
    private static final Set<Integer> HANDED_OUT = new HashSet<>();

    private TestPorts() {}

    public static synchronized List<Integer> find(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            // Moving on when half of a range is used keeps the search short.
            int range = HANDED_OUT.size() / (FreePorts.RANGE / 2);
            int port = FreePorts.find(1, FROM + range * FreePorts.RANGE).getFirst();
            if (HANDED_OUT.add(port)) {
                ports.add(port);
            }
        }
        return ports;
    }
}
