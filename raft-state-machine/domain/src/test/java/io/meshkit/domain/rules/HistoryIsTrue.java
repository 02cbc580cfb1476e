package io.meshkit.domain.rules;

import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.config.ConfigHistory;
import io.meshkit.domain.config.Version;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ConfigVersionState;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Rule 8: a version number is never given to another state of its record. Rule 9: a rollback returns to the version that
 * was in effect before the current one, and a withdrawn version becomes current only with an override.
 */
final class HistoryIsTrue implements Invariant {
    private final World world;

    /** The revision that has each "record version". A record of another kind starts again when it is created again. */
    private final Map<String, Long> revisionsOfNumbers = new TreeMap<>();

    /** The revisions of the versions that each document has had, oldest first, with 0 for a deletion. */
    private final Map<String, List<Long>> inEffect = new TreeMap<>();

    private final Set<String> withdrawn = new TreeSet<>();
    private boolean hasFailedOver;

    HistoryIsTrue(World world) {
        this.world = world;
    }

    @Override
    public void check(Step step) {
        hasFailedOver |= step.isApplied() && step.request() instanceof PromoteRegionRequest;
        if (!step.region().equals(world.primary()) || !step.isApplied()) {
            return;
        }
        if (step.request() instanceof PutConfigRequest put
                && !put.getAllowWithdrawn()
                && withdrawn.contains(put.getName() + "@" + put.getFromRevision())) {
            world.report("9: a withdrawn version becomes current without an override");
        }
        for (Step.Change change : step.changes()) {
            if (!change.isRemoval()) {
                checkNumber(change.key(), change.after());
            }
            if (change.kind().equals("config")) {
                follow(step, change);
            }
        }
        if (StateMeta.checkNotRestoring(world.mesh.store(step.region())).isEmpty()) {
            inEffect.forEach((name, revisions) -> checkPredecessor(step.region(), name, revisions));
        }
    }

    private void checkNumber(String key, RegistryRecord record) {
        RecordMeta meta =
                record.hasConfig() ? ConfigReleases.current(record.getConfig()).getMeta() : RecordKinds.meta(record);
        // A follower copies a restore without its history, and a restore itself renews the etags of shards and peers.
        boolean isChecked =
                record.hasConfig() || (!hasFailedOver && meta.getUpdatedAt().equals(Times.timestamp(world.nowMs())));
        String number = key + (record.hasConfig() ? "" : "/" + meta.getCreateRevision()) + " " + meta.getVersion();
        if (isChecked
                && revisionsOfNumbers.computeIfAbsent(number, _ -> meta.getModRevision()) != meta.getModRevision()) {
            world.report("8: a version number of a " + (record.hasConfig() ? "document" : "record") + " repeats");
        }
    }

    private void follow(Step step, Step.Change change) {
        ConfigDocument record = change.after().getConfig();
        long revision = ConfigReleases.current(record).getMeta().getModRevision();
        List<Long> revisions = inEffect.computeIfAbsent(change.name(), _ -> new ArrayList<>(List.of(0L)));
        if (record.getRelease().getState() == ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED) {
            withdrawn.add(
                    change.name() + "@" + record.getRelease().getCandidate().getModRevision());
        }
        if (step.request() instanceof RestoreRequest restore) {
            restore.getPart().getRecordsList().stream()
                    .map(saved -> ConfigReleases.current(saved.getConfig()))
                    .filter(saved -> saved.getName().equals(change.name()))
                    .forEach(
                            saved -> undoAllAfter(change.name(), saved.getMeta().getModRevision(), revisions));
            if (change.isRemoval()) {
                return;
            }
            // Restoring the same backup again keeps the version that the first restore has written.
            withdrawn.remove(change.name() + "@" + revision);
        } else if (change.isCreation() && revisions.getLast() != 0) {
            revisions.add(0L);
        }
        if (revisions.getLast() != revision) {
            revisions.add(revision);
        }
    }

    /** Restoring a later backup can bring back what an earlier restore has undone. */
    private void undoAllAfter(String name, long revision, List<Long> revisions) {
        revisions.forEach(each -> withdrawn.remove(name + "@" + each));
        revisions.stream().filter(each -> each > revision).forEach(each -> withdrawn.add(name + "@" + each));
    }

    private void checkPredecessor(String region, String name, List<Long> revisions) {
        for (Version version : ConfigHistory.listVersions(world.mesh.store(region), name)) {
            ConfigVersion summary = version.summary();
            // A follower has a deletion where a restore has removed the document.
            if (summary.getState() == ConfigVersionState.CONFIG_VERSION_STATE_CURRENT
                    && summary.getPreviousRevision() != revisions.get(revisions.size() - 2)
                    && !(hasFailedOver && summary.getPreviousRevision() == 0)) {
                world.report("9: the predecessor of a version is not the one that was in effect before it");
            }
        }
    }
}
