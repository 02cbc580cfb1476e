package io.omnirelay.cli.mesh.config;

import io.meshkit.domain.config.ConfigPurgeKind;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ConfigVersion;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a purge that has not happened, for its requester and its approvers alike. */
public final class PurgePreview {
    private PurgePreview() {}

    /** Returns the lines that name the listed versions which would lose their content, and those which would keep it. */
    public static String ofListed(ConfigPurge purge, List<ConfigVersion> versions) {
        return line("versions that would lose their content", purge, versions, true)
                + line("versions that would keep it", purge, versions, false);
    }

    private static String line(String label, ConfigPurge purge, List<ConfigVersion> versions, boolean isCovered) {
        String numbers = versions.reversed().stream()
                .filter(version -> !version.getDeleted() && !version.getPurged())
                .filter(version -> ConfigPurgeKind.covers(purge, version.getRevision()) == isCovered)
                .map(version -> Long.toString(version.getVersion()))
                .collect(Collectors.joining(", "));
        return numbers.isEmpty() ? "" : label + ": " + numbers + "\n";
    }

    /** Returns a line if the purge reaches further back than the history, and than the earlier purges have. */
    public static String ofUnlisted(ConfigPurge earlier, ConfigPurge purge, List<ConfigVersion> versions) {
        long oldest =
                versions.stream().mapToLong(ConfigVersion::getRevision).min().orElse(Long.MAX_VALUE);
        return purge.getRevisionsList().stream()
                        .filter(range -> range.getFirst() < oldest)
                        .anyMatch(range -> earlier.getRevisionsList().stream()
                                .noneMatch(done -> done.getFirst() <= range.getFirst()
                                        && done.getLast() >= Math.min(range.getLast(), oldest - 1)))
                ? "Any older versions that the history no longer lists would lose their content too.\n"
                : "";
    }
}
