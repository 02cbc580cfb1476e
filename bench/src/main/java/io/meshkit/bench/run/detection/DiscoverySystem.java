package io.meshkit.bench.run.detection;

import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A service discovery system: three servers, an agent on each host, and one caller of the benchmark's service. */
public interface DiscoverySystem extends AutoCloseable {
    /** The number of ports that the servers and agents may use. */
    int PORTS = 70;

    /** Starts the servers and the caller. */
    void start() throws IOException, InterruptedException;

    /** Configures an agent that registers and checks these instances, without starting it. */
    SupervisedProcess agent(String name, List<HttpService> services) throws IOException;

    /** Returns the ids of the instances that the caller would call now, from its local view. Thread-safe. */
    Set<String> callableIds();

    /** Returns the period of the check, renewal or probe that detects this fault. */
    Duration period(InstanceFault fault);

    /** Returns true if the death of one host does not change how soon that of another is detected. */
    boolean detectsHostsIndependently();

    @Override
    void close() throws InterruptedException;
}
