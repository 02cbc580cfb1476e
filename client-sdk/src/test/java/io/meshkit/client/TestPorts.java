package io.meshkit.client;

import io.meshkit.process.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Ports for the SDK's tests. An ephemeral port could be given to another socket while its node is stopped. */
final class TestPorts {
    private static final int FROM = 19_000;

    private TestPorts() {}

    static int find() {
        try {
            return FreePorts.reserveBlock(1, FROM);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
