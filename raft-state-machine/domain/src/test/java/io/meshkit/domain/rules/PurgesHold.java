package io.meshkit.domain.rules;

import com.google.protobuf.Struct;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.config.ConfigHistory;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Rule 10: no read returns purged content, and no write stores it again without an override. */
final class PurgesHold implements Invariant {
    private final World world;

    /** The content of every version that each document has had, by revision. */
    private final Map<String, Map<Long, Struct>> versions = new TreeMap<>();

    /** The revision at which each content of each document was last purged. */
    private final Map<String, Map<Struct, Long>> purged = new TreeMap<>();

    PurgesHold(World world) {
        this.world = world;
    }

    @Override
    public void check(Step step) {
        for (Step.Change change : step.changes()) {
            if (change.after().hasConfig() && step.region().equals(world.primary())) {
                checkWrite(step, change);
            }
        }
        if (step.isApplied() && step.request() instanceof PurgeConfigRequest purge) {
            note(step, purge);
            world.finishPurges();
            world.mesh.regions.keySet().forEach(region -> checkReads(region, purge.getName()));
        }
    }

    private static Stream<ConfigDocument> versionsIn(ConfigDocument record) {
        return Stream.of(ConfigReleases.current(record), ConfigReleases.candidate(record))
                .filter(ConfigDocument::hasDocument);
    }

    private void checkWrite(Step step, Step.Change change) {
        List<Struct> earlier = versionsIn(change.before().getConfig())
                .map(ConfigDocument::getDocument)
                .toList();
        versionsIn(change.after().getConfig()).forEach(version -> {
            versions.computeIfAbsent(change.name(), _ -> new TreeMap<>())
                    .put(version.getMeta().getModRevision(), version.getDocument());
            if (purged.getOrDefault(change.name(), Map.of()).containsKey(version.getDocument())
                    && !earlier.contains(version.getDocument())
                    && !step.request().toString().contains("allow_purged")) {
                world.report("10: " + step.rpc() + " stores purged content again");
            }
        });
    }

    private void note(Step step, PurgeConfigRequest purge) {
        ConfigDocument current = step.before()
                .getOrDefault("config/" + purge.getName(), RegistryRecord.getDefaultInstance())
                .getConfig();
        long revision =
                step.answer().<ConfigPurge>record("config_purge").getMeta().getModRevision();
        Map<Struct, Long> contents = purged.computeIfAbsent(purge.getName(), _ -> new LinkedHashMap<>());
        versions.getOrDefault(purge.getName(), Map.of()).forEach((each, content) -> {
            boolean isCurrent = current.hasDocument() && content.equals(current.getDocument());
            boolean isGone = each < contents.getOrDefault(content, 0L);
            if ((purge.getAll() || purge.getRevisionsList().contains(each)) && !isCurrent && !isGone) {
                contents.put(content, revision);
            }
        });
    }

    private void checkReads(String region, String name) {
        StoreView view = world.mesh.store(region);
        List<ConfigDocument> readable = new ArrayList<>();
        ConfigHistory.listVersions(view, name)
                .forEach(version -> Optional.ofNullable(version.config()).ifPresent(readable::add));
        Journal.scan(view, 0, Long.MAX_VALUE, entry -> {
            entry.getChangesList()
                    .forEach(change -> readable.addAll(List.of(
                            change.getBefore().getConfig(), change.getAfter().getConfig())));
            return true;
        });
        if (readable.stream()
                .filter(record -> record.getName().equals(name))
                .flatMap(record -> versionsIn(EncodedDocuments.toParsedForm(record)))
                .anyMatch(version -> version.getMeta().getModRevision()
                        < purged.get(name).getOrDefault(version.getDocument(), 0L))) {
            world.report("10: a read returns purged content");
        }
    }
}
