package io.omnirelay.cli.surface;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What was released with a commit: a file per {@link Surface}, one more for {@link RunningMetrics}, and {@code accepted.txt} with the differences that are on
 * purpose.
 *
 * @param directory {@code released/COMMIT/surface}
 */
record Release(Path directory) {
    private static final Path ALL = Path.of("src/test/resources/released");
    private static final String ACCEPTED = "accepted.txt";
    private static final String REASON = "  # ";

    static List<Release> all() throws IOException {
        try (Stream<Path> releases = Files.list(ALL)) {
            return releases.map(release -> release.resolve("surface"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .map(Release::new)
                    .toList();
        }
    }

    @Override
    public String toString() {
        return directory.getParent().getFileName().toString();
    }

    /** @param file of a surface */
    List<String> lines(String file) throws IOException {
        return Files.readAllLines(directory.resolve(file));
    }

    FeatureLevels featureLevels() throws IOException {
        return FeatureLevels.read(directory);
    }

    /**
     * What is gone or changed since then and not accepted, told to whoever did it; empty: nothing.
     *
     * @param file   of a surface
     * @param advice what to do instead
     * @param now    the surface as it is
     */
    String complaint(String file, String advice, Set<String> now) throws IOException {
        List<String> broken = new Promises(lines(file)).brokenBy(new Promises(now));
        String key = file.replace(".txt", ": ");
        Set<String> accepted = accepted(key);
        List<String> unexplained =
                broken.stream().filter(each -> !accepted.remove(each)).toList();
        StringBuilder complaint = new StringBuilder();
        if (!unexplained.isEmpty()) {
            complaint.append("Released with ").append(this).append(", and not kept:\n");
            unexplained.forEach(each -> complaint.append("  ").append(each).append('\n'));
            complaint.append(advice).append('\n');
            complaint.append("Only if the old was a wrong result, add to ").append(directory.resolve(ACCEPTED));
            complaint.append(", with the reason:\n");
            unexplained.forEach(
                    each -> complaint.append(key).append(each).append(REASON).append("why\n"));
        }
        if (!accepted.isEmpty()) {
            complaint.append(directory.resolve(ACCEPTED)).append(" accepts what is no difference; remove it there:\n");
            accepted.forEach(each -> complaint.append("  ").append(each).append('\n'));
        }
        return complaint.toString();
    }

    private Set<String> accepted(String key) throws IOException {
        Path file = directory.resolve(ACCEPTED);
        Set<String> accepted = new TreeSet<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : new ArrayList<String>()) {
            int reason = line.indexOf(REASON);
            if (!line.isBlank()
                    && (reason < 0 || line.substring(reason + REASON.length()).isBlank())) {
                throw new IOException(file + ": no reason (" + REASON.strip() + " …) in: " + line);
            }
            if (line.startsWith(key)) {
                accepted.add(line.substring(key.length(), reason));
            }
        }
        return accepted;
    }
}
