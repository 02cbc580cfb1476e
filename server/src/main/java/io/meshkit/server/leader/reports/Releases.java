package io.meshkit.server.leader.reports;

import com.google.protobuf.Message;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Drives the running releases during one term of the leader. Everything that must survive a change of leader is in the
 * documents' records; a new leader only starts each wait again. One thread calls {@link #nextStep}.
 */
final class Releases {
    private final ReportStore reports;
    private final LongSupplier nowMs;
    private final Map<String, ReleaseStep> steps = new ConcurrentHashMap<>();

    /** The instances that are running have all reported by this time. */
    private final long completeAtMs;

    /** @param nowMs the clock of the reports */
    Releases(ReportStore reports, LongSupplier nowMs) {
        this.reports = reports;
        this.nowMs = nowMs;
        this.completeAtMs = nowMs.getAsLong() + ReportStore.INTERVAL_MS;
    }

    Optional<Message> nextStep(StoreView view) {
        Set<String> names = Set.copyOf(ConfigKind.namesWithRelease(view));
        reports.setDocumentsWithRelease(names);
        steps.keySet().retainAll(names);
        for (String name : names) {
            if (!isDecidedHere(view, name)) {
                steps.remove(name);
                continue;
            }
            ConfigDocument record = Objects.requireNonNull(ConfigKind.find(view, name));
            ReleaseStep step = steps.compute(
                    name,
                    (_, known) -> known != null && known.isAbout(record)
                            ? known
                            : new ReleaseStep(record, nowMs.getAsLong()));
            ReportStore.DocumentReports all = reports.reportsFor(name);
            Optional<Message> command = step.next(
                    all.reports(), !all.isIncomplete() && nowMs.getAsLong() >= completeAtMs, nowMs.getAsLong());
            if (command.isPresent()) {
                return command;
            }
        }
        return Optional.empty();
    }

    private static boolean isDecidedHere(StoreView view, String name) {
        RegionRow region = RegionStates.row(view);
        return region.getName().isEmpty()
                || region.getRole() == RegionRole.REGION_ROLE_PRIMARY
                || !ConfigKind.CONFIG.isReplicated(region.getScope(), name);
    }

    /** Returns a sentence that says what the release is waiting for, or an empty text if this region does not know. */
    String progress(String name) {
        ReleaseStep step = steps.get(name);
        return step == null ? "" : step.progress();
    }
}
