package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.storage.DurableFiles;
import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Loses the quorum, and recovers it on the administrator's machine as docs/operations/recovery.md says. */
record Recoveries(
        Path directory,
        Operator operator,
        Hosts hosts,
        Clients clients,
        Rotations rotations,
        Clocks clocks,
        Ledger ledger) {
    private static final Duration LEASE_WAIT = Duration.ofSeconds(11);

    /** @param keepsFiles whether the survivor's directory is not emptied before it gets its new files */
    void fromSurvivor(Host survivor, boolean keepsFiles) throws Exception {
        recoverFrom(survivor);
        install(keepsFiles ? List.of(survivor) : List.of());
        hosts.start();
        resume(ledger.state(), clients.mark());
    }

    /** The status must name the cause while the last member still runs from its former files. */
    void withFormerMember() throws Exception {
        Host former = hosts.members().getLast();
        recoverFrom(former);
        install(List.of());
        List<Host> others = hosts.members().stream()
                .filter(host -> !host.name().equals(former.name()))
                .toList();
        if (others.size() < 2) {
            hosts.start();
        } else {
            hosts.start(others);
            try {
                former.start(clocks, false);
                Waits.untilAsserted(() ->
                        assertThat(operator.run("quorum status").toString()).contains("member of the former quorum"));
            } finally {
                former.stop();
            }
            hosts.start(hosts.members().stream()
                    .filter(host -> !others.contains(host))
                    .toList());
        }
        resume(ledger.state(), clients.mark());
    }

    private void recoverFrom(Host survivor) throws Exception {
        lose();
        recover(Trees.replace(survivor.data(), directory.resolve("survivor")), "");
    }

    void fromBackup(Backups backups) throws Exception {
        Backups.Saved saved = backups.newest();
        lose();
        ledger.numbers().forgetThoseAboveTheClock();
        recover(backups.folder(), "");
        install(List.of());
        hosts.start();
        resume(saved.state(), saved.credentials());
    }

    void atNewSite(Backups backups) throws Exception {
        Backups.Saved saved = backups.newest();
        lose();
        ledger.numbers().forgetThoseAboveTheClock();
        for (Path file : Trees.list(operator.directory())) {
            if (Files.isDirectory(file) && !file.endsWith("tls")) {
                DurableFiles.deleteTree(file);
            }
        }
        recover(backups.folder(), " " + hosts.newAddresses(hosts.members().size() == 3 ? 3 : 1));
        install(List.of());
        hosts.start();
        clients.restart();
        resume(saved.state(), saved.credentials());
        clients.redirect();
    }

    /** @param stale a copy of the quorum's directory from before a rotation */
    void withStaleKeys(Path stale, Backups backups) throws Exception {
        backups.save("");
        lose();
        Cli.Result refused =
                operator.run("quorum recover --data " + stale + " --from " + backups.folder() + " --no-start --yes");
        assertThat(refused.exitCode())
                .as("a recovery with keys from before a rotation: %s", refused.out())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED.exitCode());
        assertThat(refused.err()).contains("out of date");
        fromBackup(backups);
    }

    /** The machines that take over have correct clocks. */
    private void lose() throws Exception {
        hosts.stop();
        clocks.correct();
    }

    private void recover(Path source, String options) {
        operator.ok("quorum recover --data " + operator.directory() + " --from " + source + " --no-start --yes"
                + (clocks.canMoveSystemClock() ? "" : " --skip-lease-wait") + options);
    }

    /** A running node corrects its files, but would trust a retired CA until it has done so. */
    private void install(List<Host> kept) throws Exception {
        hosts.install(kept);
        rotations.checkFiles();
    }

    private void resume(Map<String, Integer> expected, int credentials) throws Exception {
        clients.reconnect();
        // Log time is ahead if that of the source was.
        operator.ok("quorum repair-clock");
        ledger.replaced(expected);
        operator.ok("mesh audit verify");
        clients.repeatEventsAfter(credentials);
        if (clocks.canMoveSystemClock()) {
            clocks.pass(LEASE_WAIT);
        }
    }
}
