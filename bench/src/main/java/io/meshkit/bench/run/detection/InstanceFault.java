package io.meshkit.bench.run.detection;

import io.meshkit.bench.systems.Labeled;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;

/** The ways in which an instance of a service dies, in the order of injection: a kill cannot be undone. */
public enum InstanceFault implements Labeled {
    /** The service answers its health check with the status 503. */
    FAILING,
    /** The service gets SIGSTOP, so connections to it open but get no response. */
    FROZEN,
    /** The service gets SIGKILL. */
    KILLED,
    /** The service and its agent get SIGSTOP. */
    HOST_FROZEN,
    /** The service and its agent get SIGKILL. */
    HOST_KILLED;

    boolean affectsAgent() {
        return this == HOST_KILLED || this == HOST_FROZEN;
    }

    /** Injects the fault. An agent goes first, so that it cannot report the death of its service. */
    void inject(HttpService service, SupervisedProcess agent) throws IOException, InterruptedException {
        boolean injected = switch (this) {
            case KILLED -> service.process().kill();
            case FROZEN -> service.process().pause();
            case FAILING -> {
                Files.createFile(service.failureFile());
                yield service.process().isRunning();
            }
            case HOST_KILLED -> agent.kill() && service.process().kill();
            case HOST_FROZEN -> agent.pause() && service.process().pause();
        };
        if (!injected) {
            throw new IOException(service.id() + " or its agent had exited before the fault");
        }
    }
}
