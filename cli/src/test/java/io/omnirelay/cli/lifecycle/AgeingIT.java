package io.omnirelay.cli.lifecycle;

import static io.omnirelay.cli.lifecycle.Step.JUMP_CLOCKS;
import static io.omnirelay.cli.lifecycle.Step.LOSE_DISK;
import static io.omnirelay.cli.lifecycle.Step.RENEW_ADMIN;
import static io.omnirelay.cli.lifecycle.Step.REPLACE_MEMBER_SLOWLY;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_CLIENT_CA;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_MEMBER_CA;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_RAFT_CA;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_WORKLOAD_CA;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three years in the life of a quorum of three. Every member is replaced twice by one at another address, every CA is
 * rotated, and the administrator's certificate is renewed, while clients that are never told of new members keep
 * writing.
 */
@Order(1)
@Tag("nightly")
class AgeingIT {
    @Test
    void threeYearsOfReplacementsAndRotations_failNoCall(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        List<Step> steps = new ArrayList<>();
        for (int period = 1; period <= 16; period++) {
            steps.add(JUMP_CLOCKS);
            switch (period) {
                case 1, 3, 5, 9, 11, 14 -> steps.add(REPLACE_MEMBER_SLOWLY);
                case 2 -> steps.add(ROTATE_RAFT_CA);
                case 4, 12 -> steps.add(ROTATE_MEMBER_CA);
                case 6, 15 -> steps.add(ROTATE_WORKLOAD_CA);
                case 7 -> steps.add(RENEW_ADMIN);
                case 8 -> steps.add(ROTATE_CLIENT_CA);
                default -> {}
            }
        }
        // Every other member in its server.yaml has been replaced.
        steps.add(LOSE_DISK);

        Workers.run(List.of(new Sequence(1, 3, steps)), 1, directory);
    }
}
