package io.omnirelay.cli.lifecycle;

import static io.omnirelay.cli.lifecycle.Step.COPY_FOLDER;
import static io.omnirelay.cli.lifecycle.Step.DAMAGE_FILE;
import static io.omnirelay.cli.lifecycle.Step.DELETE_FILE;
import static io.omnirelay.cli.lifecycle.Step.INTERRUPT_AND_REPEAT;
import static io.omnirelay.cli.lifecycle.Step.REBUILD;
import static io.omnirelay.cli.lifecycle.Step.RECOVER_FROM_BACKUP;
import static io.omnirelay.cli.lifecycle.Step.RECOVER_FROM_SURVIVOR;
import static io.omnirelay.cli.lifecycle.Step.RENEW_WORKLOAD;
import static io.omnirelay.cli.lifecycle.Step.RESTORE_NEWEST;
import static io.omnirelay.cli.lifecycle.Step.ROLL_BACK;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_CLIENT_CA;
import static io.omnirelay.cli.lifecycle.Step.ROTATE_WORKLOAD_CA;
import static io.omnirelay.cli.lifecycle.Step.SAVE;
import static io.omnirelay.cli.lifecycle.Step.SAVE_AND_PRUNE;
import static io.omnirelay.cli.lifecycle.Step.TAKE_COLD_COPY;
import static io.omnirelay.cli.lifecycle.Step.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sequences of an operator's work that have lost data, mixed histories, repeated numbers or locked clients out. */
class LifeCycleIT {
    @TempDir
    Path directory;

    private void run(Step... steps) throws Exception {
        run(List.of(steps), LifeCycle::checkAtEnd);
    }

    private void run(List<Step> steps, LifeCycle.Ending ending) throws Exception {
        LifeCycle.run(new Sequence(1, 1, steps), directory, Hosts.Network.of(0), new Clocks(null), ending);
    }

    @Test
    void folderOfARebuiltQuorum_keepsAndRestoresTheNewBackups() throws Exception {
        run(WRITE, WRITE, WRITE, SAVE, REBUILD, WRITE, SAVE_AND_PRUNE, WRITE, RESTORE_NEWEST);
    }

    @Test
    void saveAfterARollback_doesNotContinueTheAbandonedHistory() throws Exception {
        run(TAKE_COLD_COPY, WRITE, WRITE, SAVE, ROLL_BACK, WRITE, WRITE, WRITE, SAVE, RESTORE_NEWEST);
    }

    @Test
    void revisionBeforeARestore_isExact_orRefusedOnceItsFullBackupIsGone() throws Exception {
        run(List.of(WRITE, SAVE, WRITE, WRITE, WRITE), life -> {
            long before = life.lastWrite();
            life.take(List.of(RESTORE_NEWEST, SAVE));
            assertThat(life.restoreRevision(before).exitCode()).isZero();

            life.take(List.of(WRITE, WRITE));
            before = life.lastWrite();
            life.take(List.of(RESTORE_NEWEST, SAVE_AND_PRUNE));
            assertThat(life.restoreRevision(before).err()).contains("do not hold revision");
        });
    }

    @Test
    void saveOverABrokenChain_startsANewOne() throws Exception {
        run(
                List.of(WRITE, SAVE, DAMAGE_FILE, WRITE, SAVE, WRITE, SAVE, WRITE, SAVE, DELETE_FILE, RESTORE_NEWEST),
                life -> life.take(List.of(WRITE, SAVE, COPY_FOLDER, WRITE, RESTORE_NEWEST)));
    }

    @Test
    void interruptedRestore_isShown_andCanBeRepeated() throws Exception {
        run(WRITE, SAVE, WRITE, INTERRUPT_AND_REPEAT);
    }

    @Test
    void oneBackupInTwoQuorums_givesDifferentFencingNumbers() throws Exception {
        run(WRITE, SAVE, REBUILD, RESTORE_NEWEST, REBUILD, RESTORE_NEWEST);
    }

    @Test
    void recoveries_followEachOther_andTheirBackupsRestore() throws Exception {
        run(
                List.of(WRITE, SAVE, WRITE, RECOVER_FROM_SURVIVOR, WRITE, SAVE, WRITE),
                life -> life.take(List.of(RECOVER_FROM_BACKUP, WRITE, SAVE, WRITE, RESTORE_NEWEST)));
    }

    @Test
    void recoveryAfterRotations_keepsTheCurrentCas_andALaterRenewal() throws Exception {
        run(ROTATE_WORKLOAD_CA, ROTATE_CLIENT_CA, SAVE, RENEW_WORKLOAD, RECOVER_FROM_BACKUP);
    }
}
