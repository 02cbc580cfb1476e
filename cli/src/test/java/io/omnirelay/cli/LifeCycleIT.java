package io.omnirelay.cli;

import static io.omnirelay.cli.LifeCycle.Step.COPY_FOLDER;
import static io.omnirelay.cli.LifeCycle.Step.DAMAGE_FILE;
import static io.omnirelay.cli.LifeCycle.Step.DELETE_FILE;
import static io.omnirelay.cli.LifeCycle.Step.FENCE;
import static io.omnirelay.cli.LifeCycle.Step.INTERRUPT_AND_REPEAT;
import static io.omnirelay.cli.LifeCycle.Step.REBUILD;
import static io.omnirelay.cli.LifeCycle.Step.RECOVER_FROM_BACKUP;
import static io.omnirelay.cli.LifeCycle.Step.RECOVER_FROM_SURVIVOR;
import static io.omnirelay.cli.LifeCycle.Step.RESTORE_NEWEST;
import static io.omnirelay.cli.LifeCycle.Step.ROLL_BACK;
import static io.omnirelay.cli.LifeCycle.Step.SAVE;
import static io.omnirelay.cli.LifeCycle.Step.SAVE_AND_PRUNE;
import static io.omnirelay.cli.LifeCycle.Step.TAKE_COLD_COPY;
import static io.omnirelay.cli.LifeCycle.Step.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sequences of an operator's work that have lost data, mixed histories or repeated fencing numbers. */
class LifeCycleIT {
    private LifeCycle operator;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        operator = new LifeCycle(directory, 1);
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private void run(LifeCycle.Step... steps) throws Exception {
        operator.run(List.of(steps));
    }

    @Test
    void folderOfARebuiltQuorum_keepsAndRestoresTheNewBackups() throws Exception {
        run(WRITE, WRITE, WRITE, SAVE, REBUILD, WRITE, SAVE_AND_PRUNE, WRITE, RESTORE_NEWEST);
    }

    @Test
    void saveAfterARollback_doesNotContinueTheAbandonedHistory() throws Exception {
        run(TAKE_COLD_COPY, WRITE, WRITE, WRITE, WRITE, SAVE, ROLL_BACK, FENCE, WRITE, SAVE, RESTORE_NEWEST, FENCE);
    }

    @Test
    void revisionBeforeARestore_isExact_orRefusedOnceItsFullBackupIsGone() throws Exception {
        run(WRITE, SAVE, WRITE, WRITE, WRITE);
        long before = operator.lastWrite();
        run(RESTORE_NEWEST, SAVE);

        assertThat(operator.restoreRevision(before).exitCode()).isZero();

        run(WRITE, WRITE);
        before = operator.lastWrite();
        run(RESTORE_NEWEST, SAVE_AND_PRUNE);
        assertThat(operator.restoreRevision(before).err()).contains("do not hold revision");
    }

    @Test
    void saveOverABrokenChain_startsANewOne() throws Exception {
        run(WRITE, SAVE, DAMAGE_FILE, WRITE, SAVE, WRITE, SAVE, WRITE, SAVE, DELETE_FILE, RESTORE_NEWEST);
        run(WRITE, SAVE, COPY_FOLDER, WRITE, RESTORE_NEWEST);
    }

    @Test
    void interruptedRestore_isShown_andCanBeRepeated() throws Exception {
        run(WRITE, FENCE, SAVE, WRITE, INTERRUPT_AND_REPEAT, FENCE);
    }

    @Test
    void oneBackupInTwoQuorums_givesDifferentFencingNumbers() throws Exception {
        run(FENCE, SAVE, REBUILD, RESTORE_NEWEST, FENCE, REBUILD, RESTORE_NEWEST, FENCE);
    }

    @Test
    void recoveries_followEachOther_andTheirBackupsRestore() throws Exception {
        run(FENCE, WRITE, SAVE, WRITE, RECOVER_FROM_SURVIVOR, FENCE, WRITE, SAVE, FENCE, WRITE);
        run(RECOVER_FROM_BACKUP, FENCE, WRITE, SAVE, WRITE, RESTORE_NEWEST, FENCE);
    }
}
