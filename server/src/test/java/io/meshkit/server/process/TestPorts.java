package io.meshkit.server.process;

import io.meshkit.process.FreePorts;
import java.io.IOException;
import java.util.List;

/** Ports for this module's tests. The tests of other modules use other ranges. */
public final class TestPorts {
    private static final int FROM = 15_000;

    private TestPorts() {}

    public static List<Integer> find(int count) throws IOException {
        return FreePorts.find(count, FROM);
    }
}
