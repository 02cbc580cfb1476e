package io.meshkit.domain.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows a document back from the present, to find the versions and deletions that no restore has undone. They are
 * identified by their positions in a {@link VersionScan}.
 *
 * <p>Where 0.7.0 has compacted the journal, a version has no predecessor but its number, and a restore lets numbers
 * repeat. There may then be several ways back, and only what lies on all of them is certain.
 */
final class Lineage {
    /** Stands for a version that is not kept, or has not been read. It is older than all others. */
    private static final long UNKNOWN = -1;

    private final NavigableMap<Long, Version> newestFirst;
    private final Map<Long, RecordMeta> removedVersions;
    private final boolean isComplete;
    private final Set<Long> certain = new TreeSet<>();

    /** The newest possible predecessor of each position that may be in effect. */
    private final Map<Long, Long> predecessors = new TreeMap<>();

    /**
     * @param current the current version, or null if the document does not exist
     * @param isComplete false if there are older versions than these
     */
    Lineage(
            NavigableMap<Long, Version> newestFirst,
            Map<Long, RecordMeta> removedVersions,
            @Nullable RecordMeta current,
            boolean isComplete) {
        this.newestFirst = newestFirst;
        this.removedVersions = removedVersions;
        this.isComplete = isComplete;
        NavigableSet<Long> open =
                new TreeSet<>(List.of(current == null ? deletionBefore(Long.MAX_VALUE) : 2 * current.getModRevision()));
        while (open.last() != UNKNOWN) {
            long position = open.removeLast();
            if (open.isEmpty()) {
                certain.add(position);
            }
            NavigableSet<Long> before = new TreeSet<>(findPredecessors(position));
            predecessors.put(position, before.last());
            open.addAll(before);
        }
    }

    boolean mayBeInEffect(long position) {
        return predecessors.containsKey(position);
    }

    boolean isInEffect(long position) {
        return certain.contains(position);
    }

    /** Returns the revision of the version that most likely preceded one that may be in effect, or 0. */
    long previousRevision(long position) {
        long previous = predecessors.getOrDefault(position, UNKNOWN);
        return previous % 2 == 0 ? previous / 2 : 0;
    }

    private List<Long> findPredecessors(long position) {
        Version version = Objects.requireNonNull(newestFirst.get(position));
        ConfigDocument config = version.config();
        if (config == null) {
            RecordMeta removed = Objects.requireNonNull(removedVersions.get(position));
            return List.of(newestUpTo(removed.getModRevision(), removed, position));
        }
        RecordMeta meta = config.getMeta();
        long previous = meta.getRestoredFromRevision() > 0
                ? meta.getRestoredFromRevision()
                : version.summary().getPreviousRevision();
        if (previous > 0) {
            return List.of(newestUpTo(Math.min(previous, meta.getModRevision() - 1), meta, position));
        }
        List<Long> byNumber = findByNumber(meta);
        if (isComplete && !byNumber.isEmpty()) {
            return byNumber;
        }
        long older = newestUpTo(meta.getModRevision() - 1, meta, position);
        return isDeletion(older)
                ? List.of(older)
                : Stream.concat(byNumber.stream(), Stream.of(older, UNKNOWN)).toList();
    }

    /** Returns the versions that had the number before this one. An aborted release has used up a number too. */
    private List<Long> findByNumber(RecordMeta later) {
        NavigableSet<Long> numbers = new TreeSet<>(List.of(later.getVersion() - 1));
        NavigableSet<Long> found = new TreeSet<>();
        for (Map.Entry<Long, Version> entry :
                versionsUpTo(later.getModRevision() - 1, later).toList()) {
            long number = entry.getValue().summary().getVersion();
            if (numbers.contains(number)
                    && ConfigReleases.wasCurrent(entry.getValue().summary())) {
                found.add(entry.getKey());
            } else if (numbers.contains(number)) {
                numbers.add(number - 1);
            }
        }
        return List.copyOf(found);
    }

    /**
     * Returns what was in effect at the revision: a version of the same record, or else the deletion of an earlier one.
     *
     * @param later the position that follows it. The result is always below that, so that the search ends.
     */
    private long newestUpTo(long revision, RecordMeta record, long later) {
        Optional<Long> version = versionsUpTo(revision, record)
                .filter(entry -> ConfigReleases.wasCurrent(entry.getValue().summary()))
                .map(Map.Entry::getKey)
                .findFirst();
        return version.orElseGet(() -> deletionBefore(Math.min(later, 2 * revision + 2)));
    }

    private Stream<Map.Entry<Long, Version>> versionsUpTo(long revision, RecordMeta record) {
        return newestFirst.tailMap(2 * revision, true).entrySet().stream().filter(entry -> {
            ConfigDocument config = entry.getValue().config();
            return config != null && config.getMeta().getCreateRevision() == record.getCreateRevision();
        });
    }

    private long deletionBefore(long position) {
        return newestFirst.tailMap(position, false).keySet().stream()
                .filter(Lineage::isDeletion)
                .findFirst()
                .orElse(UNKNOWN);
    }

    private static boolean isDeletion(long position) {
        return position % 2 == 1;
    }
}
