package io.omnirelay.agent.supervise;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class Processes {
    private Processes() {}

    /** Whether the process whose id is in the file runs. A zombie has no command. */
    static boolean runs(Path pidFile) throws IOException {
        String pid = Files.exists(pidFile) ? Files.readString(pidFile) : "";
        return pid.endsWith("\n")
                && ProcessHandle.of(Long.parseLong(pid.strip()))
                        .flatMap(process -> process.info().command())
                        .isPresent();
    }
}
