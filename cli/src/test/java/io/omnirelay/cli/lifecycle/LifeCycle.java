package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The life of a quorum of real nodes, operated through the command line. After every step, the documents are as
 * expected, every current credential works, no retired, revoked or expired one does, a lease is granted, and no fencing
 * number repeats.
 */
final class LifeCycle {
    /** A certificate that lasts 90 days is due for renewal after one such step, and expires during the second. */
    private static final Duration TIME_STEP = Duration.ofDays(70);

    private static final Duration WRONG_BY = Duration.ofDays(40);

    private final Path coldCopy;
    private final int size;
    private final Random random;
    private final Clocks clocks;
    private final Operator operator;
    private final Hosts hosts;
    private final Clients clients;
    private final Ledger ledger;
    private final Backups backups;
    private final Rotations rotations;
    private final Recoveries recoveries;
    private final TwoRegions regions;

    /** What the cold copy holds; null if there is none, or if credentials, members or clocks have changed since. */
    private @Nullable Map<String, Integer> coldState;

    /** Checks of a test's own, after the steps. */
    interface Ending {
        void check(LifeCycle life) throws Exception;
    }

    private LifeCycle(Sequence sequence, Path directory, Hosts.Network network, Clocks clocks) throws IOException {
        this.coldCopy = directory.resolve("cold");
        this.size = sequence.members();
        this.random = new Random(new SplittableRandom(sequence.seed()).nextLong());
        this.clocks = clocks;
        this.operator = new Operator(directory);
        this.hosts = new Hosts(directory, network, operator, clocks);
        this.clients = new Clients(directory, operator);
        this.ledger = new Ledger(clients::admin, random);
        this.backups = new Backups(directory, operator, clients, clocks, ledger, random);
        this.rotations = new Rotations(directory, operator, hosts, clients);
        this.recoveries = new Recoveries(directory, operator, hosts, clients, rotations, clocks, ledger);
        this.regions = new TwoRegions(
                new Site("eu", operator, hosts),
                Site.create("us", operator.onMachine(directory.resolve("us")), network.ofSecondRegion(), clocks),
                clients,
                ledger,
                random);
    }

    /**
     * Returns the commands that were run.
     *
     * @throws AssertionError with the sequence and those commands, if anything fails
     */
    static String run(Sequence sequence, Path directory, Hosts.Network network, Clocks clocks, Ending ending)
            throws Exception {
        LifeCycle life = new LifeCycle(sequence, directory, network, clocks);
        try {
            life.create(sequence.steps().getFirst());
            life.take(sequence.steps());
            ending.check(life);
            life.end();
            return life.operator.transcript();
        } catch (Exception | AssertionError e) {
            AssertionError failure =
                    new AssertionError(sequence + " failed: " + e.getMessage() + "\n" + life.operator.transcript(), e);
            try {
                life.end();
            } catch (Exception | AssertionError halted) {
                failure.addSuppressed(halted);
            }
            throw failure;
        }
    }

    private void create(Step next) throws Exception {
        clocks.correct();
        hosts.init(size);
        if (next.kind() == Step.Kind.REGION) {
            regions.launch();
        } else {
            hosts.launch();
        }
        clients.create();
    }

    private void end() throws Exception {
        clients.close();
        try {
            regions.stop();
        } finally {
            hosts.stop();
        }
    }

    void take(List<Step> steps) throws Exception {
        for (Step step : steps) {
            operator.note("--- " + step);
            if (step.kind() != Step.Kind.DATA && step.kind() != Step.Kind.BACKUP) {
                coldState = null;
            }
            prepareRegions(step);
            take(step);
            regions.check();
            rotations.check();
            clients.check();
            ledger.check();
            hosts.members().forEach(host -> host.node().assertNotHalted());
        }
    }

    private void prepareRegions(Step step) throws Exception {
        if (step.kind() == Step.Kind.REGION) {
            if (!regions.exist()) {
                rebuild(step);
            }
        } else if (regions.exist()) {
            regions.failBack();
            if (!step.worksWithRegions()) {
                regions.removeSecond();
                // A recovery from an earlier backup would be that of a region.
                backups.save("");
            }
        }
    }

    private void take(Step step) throws Exception {
        switch (step) {
            case WRITE -> ledger.write();
            case SAVE -> backups.save("");
            case SAVE_TWICE -> {
                backups.save("");
                backups.save("");
            }
            case SAVE_FULL -> backups.save("--full-every 1ms");
            case SAVE_AND_PRUNE -> backups.save("--keep 1ms");
            case DAMAGE_FILE -> backups.harm(false);
            case DELETE_FILE -> backups.harm(true);
            case COPY_FOLDER -> backups.copyFolder();
            case RESTORE_NEWEST -> backups.restoreNewest();
            case RESTORE_REVISION -> backups.restoreRevision(ledger.anyRevision());
            case INTERRUPT_AND_REPEAT -> backups.interruptAndRepeat();
            case TAKE_COLD_COPY -> takeColdCopy();
            case ROLL_BACK -> rollBack();
            case REBUILD -> rebuild(step);
            case RECOVER_FROM_SURVIVOR -> recoveries.fromSurvivor(any(hosts.members()), false);
            case RECOVER_OVER_SURVIVOR -> recoveries.fromSurvivor(any(hosts.members()), true);
            case RECOVER_WITH_FORMER_MEMBER -> recoveries.withFormerMember();
            case RECOVER_FROM_BACKUP -> recoveries.fromBackup(backups);
            case RECOVER_AT_NEW_SITE -> recoveries.atNewSite(backups);
            case RECOVER_WITH_STALE_KEYS -> {
                correctClocks();
                recoveries.withStaleKeys(rotations.staleKeys(any(List.of(Rotations.Ca.values()))), backups);
            }
            case ROTATE_CLIENT_CA -> change(() -> rotations.rotate(Rotations.Ca.CLIENT));
            case ROTATE_WORKLOAD_CA -> change(() -> rotations.rotate(Rotations.Ca.WORKLOAD));
            case ROTATE_MEMBER_CA -> change(() -> rotations.rotate(Rotations.Ca.MEMBER));
            case ROTATE_RAFT_CA -> change(() -> rotations.rotate(Rotations.Ca.RAFT));
            case BEGIN_ROTATION -> change(() -> rotations.begin(any(List.of(Rotations.Ca.values()))));
            case RENEW_ADMIN -> change(() -> operator.ok("quorum ca renew-admin"));
            case RENEW_WORKLOAD -> change(clients::renewWorkload);
            case REPLACE_TOKEN -> clients.replaceToken();
            case REPLACE_WORKLOAD -> {
                correctClocks();
                clients.replaceWorkload();
            }
            case RESIZE -> change(hosts.members().size() < 3 ? () -> addMember(true) : () -> removeMember(false));
            case REPLACE_MEMBER -> change(() -> replaceMember(false));
            case REPLACE_MEMBER_SLOWLY -> change(() -> replaceMember(true));
            case LOSE_DISK -> loseDisk();
            case INTERRUPT_REPAIR -> change(this::interruptRepair);
            case REPAIR_ON_FULL_DISK -> change(() -> repairs().onFullDisk(anyOfThree()));
            case PASS_TIME -> change(() -> age(false));
            case JUMP_CLOCKS -> change(() -> age(true));
            case RUN_AHEAD -> clocks.runAhead(WRONG_BY);
            case REPAIR_CLOCK -> repairClock();
            case PROMOTE_REGION -> regions.promote();
            case FORCE_REGION -> regions.force();
            case RECOVER_FOLLOWER -> regions.recoverFollower();
            case RECOVER_FOLLOWER_INTERRUPTED -> regions.recoverFollowerInterrupted();
            case RECOVER_PRIMARY -> regions.recoverPrimary();
            case RECOVER_INDEPENDENT -> regions.recoverIndependent();
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Certificates that a wrong clock issues are not valid yet, so the clocks are corrected first. */
    private void change(Clients.Work work) throws Exception {
        correctClocks();
        clients.withoutDowntime(work);
    }

    // ---- members --------------------------------------------------------------------------------------------

    private void replaceMember(boolean isSlow) throws Exception {
        addMember(!isSlow);
        removeMember(isSlow);
    }

    private void addMember(boolean restartsClients) throws Exception {
        Host added = hosts.add();
        clients.refresh();
        if (restartsClients) {
            clients.restart();
        }
        clients.awaitKnown(added.name());
    }

    private void removeMember(boolean asksDoctor) {
        Host removed = hosts.removeOldest();
        if (asksDoctor) {
            assertThat(operator.run("doctor").out()).contains("omnirelay context refresh");
        }
        assertThat(operator.ok("quorum hash"))
                .contains(hosts.members().getLast().name())
                .doesNotContain(removed.name() + " ");
        clients.refresh();
    }

    private void interruptRepair() throws Exception {
        repairs().interrupt(anyOfThree(), any(List.of(Repairs.Stop.values())), any(List.of(Repairs.Sequel.values())));
        clients.refresh();
    }

    private Repairs repairs() {
        return new Repairs(operator, hosts, clocks, ledger);
    }

    private Host anyOfThree() throws Exception {
        while (hosts.members().size() < 3) {
            addMember(/* restartsClients= */ true);
        }
        return any(hosts.members());
    }

    private void loseDisk() throws Exception {
        Host host = hosts.members().getFirst();
        if (hosts.members().size() < 3) {
            hosts.loseDisk(host);
            clients.reconnect();
        } else {
            clients.withoutDowntime(() -> hosts.loseDisk(host));
        }
    }

    // ---- time -----------------------------------------------------------------------------------------------

    private void correctClocks() {
        if (clocks.isAhead()) {
            repairClock();
        }
    }

    private void repairClock() {
        clocks.correct();
        operator.ok("quorum repair-clock");
        clients.awaitTokenWithinLifetime();
    }

    private void age(boolean isJump) throws Exception {
        if (isJump) {
            clocks.jump(TIME_STEP);
            operator.ok("quorum repair-clock");
        } else {
            clocks.pass(TIME_STEP);
        }
        Instant next = Instant.now().plus(TIME_STEP).plus(Duration.ofDays(1));
        for (Host host : hosts.members()) {
            Waits.until(
                    host.name() + " renews its certificate",
                    () -> host.certificate().getNotAfter().toInstant().isAfter(next));
        }
        clients.renewAll(next);
    }

    // ---- data that is replaced by hand ----------------------------------------------------------------------

    /** Only a single node can be rolled back: other members would notice the old copy. */
    private void takeColdCopy() throws Exception {
        if (hosts.members().size() == 1) {
            hosts.stop();
            Trees.replace(hosts.members().getFirst().data(), coldCopy);
            coldState = ledger.state();
            hosts.start();
            clients.reconnect();
        }
    }

    private void rollBack() throws Exception {
        if (coldState != null) {
            hosts.stop();
            Trees.replace(coldCopy, hosts.members().getFirst().data());
            hosts.start();
            clients.restart();
            ledger.reverted(coldState);
        }
    }

    private void rebuild(Step step) throws Exception {
        clients.abandon();
        rotations.abandon();
        hosts.stop();
        create(step);
        ledger.reverted(Map.of());
    }

    // ---- for endings ----------------------------------------------------------------------------------------

    long lastWrite() {
        return ledger.lastWrite();
    }

    Cli.Result restoreRevision(long revision) {
        return backups.restoreRevision(revision);
    }

    /** What is too costly to check after every step. */
    void checkAtEnd() throws Exception {
        correctClocks();
        clients.renewWorkload();
        clients.check();
        rotations.checkStatus();
        List<String> members = hosts.members().stream().map(Host::name).toList();
        assertThat(clients.refreshForgotten()).containsExactlyInAnyOrderElementsOf(members);
    }
}
