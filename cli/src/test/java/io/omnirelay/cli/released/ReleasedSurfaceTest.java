package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the protos and the documented names with what {@code .ci/release/record} has recorded of the releases. */
class ReleasedSurfaceTest {
    @Test
    void protos_keepTheFieldsOfEveryRelease() throws IOException {
        Set<String> current = ProtoSurface.lines();
        for (Release release : Release.all()) {
            assertThat(release.surface(ProtoSurface.FILE))
                    .as("Stored data and clients of %s need these. Keep each with its number, name and type", release)
                    .isNotEmpty()
                    .filteredOn(line -> !current.contains(line))
                    .isEmpty();
        }
    }

    @Test
    void documentedNamesOfTheLastRelease_stillExist_orTheChangelogNamesThem() throws IOException {
        String changelog = Files.readString(Path.of("../CHANGELOG.md"));
        String sinceRelease = changelog.substring(0, changelog.indexOf("\nCommit " + Release.last()));

        assertThat(DocumentedNames.removed(Release.last().surface(DocumentedNames.FILE), DocumentedNames.lines()))
                .as("Keep these, or name each in CHANGELOG.md, in backquotes and with what to use instead")
                .filteredOn(name -> !sinceRelease.contains("`" + name + "`"))
                .isEmpty();
    }

    @Test
    void removed_listsCommandsAndOptions_butNotWhatBelongsToAMissingCommand() {
        List<String> released = List.of("a:", "a kept: --old --same", "a gone: --its", "a gone sub:", "some.key:");

        assertThat(DocumentedNames.removed(released, Set.of("a:", "a kept: --new --same", "a added:")))
                .containsExactlyInAnyOrder("--old", "a gone", "some.key");
    }
}
