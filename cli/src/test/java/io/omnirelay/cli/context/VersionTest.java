package io.omnirelay.cli.context;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The version is the property {@code revision} of the parent POM. {@code .ci/release/set-version} updates the files that repeat it. */
class VersionTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern DEPENDENCY = Pattern.compile(
            "<groupId>io\\.meshkit</groupId>\\s*<artifactId>[^<]+</artifactId>\\s*<version>(\\d[^<]*)<");
    private static final Pattern IMAGE = Pattern.compile("meshkit-registry:(\\d+\\.\\d+\\.\\d+(-[A-Za-z0-9.]+)?)");

    private record Mention(String file, String version) {}

    @Test
    void commandLine_reportsTheVersionOfTheServer() throws IOException {
        try (InputStream server = VersionTest.class.getResourceAsStream("/io/meshkit/server/version.txt")) {
            assertThat(VersionCommand.VERSION)
                    .matches("\\d+\\.\\d+\\.\\d+.*")
                    .isEqualTo(new String(server.readAllBytes(), UTF_8).strip());
        }
    }

    @Test
    void samplesAndDocs_repeatTheProperty() throws IOException {
        String property = version("pom.xml", "<revision>(.+)</revision>");
        List<Mention> mentions = new ArrayList<>();
        for (Path file : files()) {
            mentions.addAll(mentions(file, DEPENDENCY));
            mentions.addAll(mentions(file, IMAGE));
        }

        assertThat(mentions)
                .extracting(Mention::file)
                .contains("samples/plain-java/pom.xml", "docs/guides/sdk.md", "deploy/chaos/compose.yaml");
        assertThat(mentions)
                .filteredOn(mention -> !mention.version().equals(property))
                .as("versions other than %s; run .ci/release/set-version %s", property, property)
                .isEmpty();
    }

    @Test
    void springGuide_hasTheVersionsOfTheSample_whichTheStarterIsTestedWith() throws IOException {
        String boot = "spring-boot-starter-parent</artifactId>(?s:.*?)<version>([^<]+)<";

        assertThat(version("docs/guides/spring.md", boot))
                .isEqualTo(version("samples/spring-boot/pom.xml", boot))
                .isEqualTo(version("pom.xml", "<spring-boot-4.version>([^<]+)<"));
        assertThat(version("docs/guides/spring.md", "spring-cloud-dependencies</artifactId>\\s*<version>([^<]+)<"))
                .isEqualTo(version("samples/spring-boot/pom.xml", "<spring-cloud.version>([^<]+)<"))
                .isEqualTo(version("pom.xml", "<spring-cloud-4.version>([^<]+)<"));
    }

    private static String version(String file, String pattern) throws IOException {
        return mentions(ROOT.resolve(file), Pattern.compile(pattern)).getFirst().version();
    }

    private static List<Mention> mentions(Path file, Pattern pattern) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(match -> new Mention(ROOT.relativize(file).toString(), match.group(1)))
                .toList();
    }

    /** Leaves out build output, which other modules write while this test runs, and the data of local quorums and runs. */
    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return ROOT.relativize(directory).toString().matches("(.*/)?(target|\\..+|.+-runs)")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.getFileName().toString().matches(".+\\.(md|xml|yaml)")) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
