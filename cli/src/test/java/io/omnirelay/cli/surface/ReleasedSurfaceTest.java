package io.omnirelay.cli.surface;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever a user's program, script, dashboard or configuration rests on since a release is still there. Additions are free.
 *
 * <p>A release is recorded by {@code .ci/release/record COMMIT}: from that commit's own classes, into
 * {@code src/test/resources/released/COMMIT/surface}.
 */
class ReleasedSurfaceTest {
    @ParameterizedTest
    @EnumSource
    void surface_keepsWhatWasReleased(Surface surface) throws IOException {
        Set<String> now = surface.now();
        StringBuilder complaints = new StringBuilder();
        for (Release release : Release.all()) {
            complaints.append(release.complaint(surface.file(), surface.advice(), now));
        }
        if (!complaints.isEmpty()) {
            fail(complaints.toString());
        }
    }

    @Test
    void releases_areFound() throws IOException {
        assertThat(Release.all())
                .extracting(Release::toString)
                .contains("1657bbb", "1083c181", "b16de4e9", "21cbfb85", "0ef0dea1");
    }
}
