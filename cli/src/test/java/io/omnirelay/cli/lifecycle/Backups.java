package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.omnirelay.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A folder of backups. Every restore from it must give a state that the registry had at the revision which it names.
 */
final class Backups {
    private static final Pattern RESTORED = Pattern.compile("as of revision (\\d+)");

    private final Path directory;
    private final Operator operator;
    private final Clients clients;
    private final Clocks clocks;
    private final Ledger ledger;
    private final Random random;
    private Path folder;

    /** What the newest backup holds; null if that is unknown, because a file has been harmed since. */
    private @Nullable Saved saved;

    /** @param credentials see {@link Clients#mark} */
    record Saved(String clusterId, Map<String, Integer> state, int credentials) {}

    Backups(Path directory, Operator operator, Clients clients, Clocks clocks, Ledger ledger, Random random)
            throws IOException {
        this.directory = directory;
        this.operator = operator;
        this.clients = clients;
        this.clocks = clocks;
        this.ledger = ledger;
        this.random = random;
        this.folder = Files.createDirectories(directory.resolve("backups"));
    }

    Path folder() {
        return folder;
    }

    private Cli.Result run(String command, String options) {
        return operator.run(("mesh backup " + command + " " + folder + " " + options).strip());
    }

    private String clusterId() {
        return ClientContext.load(operator.directory()).clusterId();
    }

    Saved save(String options) {
        Cli.Result result = run("save", options);
        assertThat(result.exitCode()).as(result.err()).isZero();
        Cli.Result status = run("status", "");
        assertThat(status.exitCode()).as(status.out() + status.err()).isEqualTo(clocks.isAhead() ? 1 : 0);
        assertThat(status.err().contains("in the future")).as(status.err()).isEqualTo(clocks.isAhead());
        ledger.catchUp();
        saved = new Saved(clusterId(), ledger.state(), clients.mark());
        return saved;
    }

    /** The newest backup. It is made now, unless there is an intact one of this quorum. */
    Saved newest() {
        return saved != null && saved.clusterId().equals(clusterId()) ? saved : save("");
    }

    void copyFolder() throws IOException {
        folder = Trees.copy(folder, Files.createTempDirectory(directory, "backups-"));
    }

    void harm(boolean delete) throws IOException {
        List<Path> files = Trees.list(folder);
        if (files.isEmpty()) {
            return;
        }
        Path file = files.get(random.nextInt(files.size()));
        byte[] content = Files.readAllBytes(file);
        if (delete || content.length == 0) {
            Files.delete(file);
        } else {
            Files.write(file, Arrays.copyOf(content, (int) (content.length * random.nextDouble())));
            assertThat(run("verify", "").exitCode())
                    .as("verify of a damaged file")
                    .isNotZero();
        }
        saved = null;
    }

    private Cli.Result restore(String options) {
        Cli.Result result = run(
                "restore", "--replace --former " + directory.resolve("former-" + UUID.randomUUID()) + " " + options);
        if (result.exitCode() == 0) {
            Matcher restored = RESTORED.matcher(result.out());
            assertThat(restored.find()).as(result.out()).isTrue();
            Map<String, Integer> now = ledger.read();
            assertThat(ledger.statesAt(Long.parseLong(restored.group(1))))
                    .as(result.out())
                    .contains(now);
            ledger.replaced(now);
        }
        return result;
    }

    void restoreNewest() {
        boolean isHealthy = run("status", "").exitCode() == 0;
        Cli.Result result = restore("");
        if (isHealthy || saved != null) {
            assertThat(result.exitCode())
                    .as("a healthy backup restores: %s", result.err())
                    .isZero();
        }
        if (saved != null) {
            assertThat(ledger.state()).as("the newest backup").isEqualTo(saved.state());
        }
    }

    /** It may refuse, but must then change nothing. */
    Cli.Result restoreRevision(long revision) {
        Cli.Result result = restore("--revision " + revision);
        assertThat(result.exitCode()).as(result.err()).isIn(0, 1, 2);
        return result;
    }

    void interruptAndRepeat() {
        if (saved == null) {
            save("");
        }
        var unused = clients.admin()
                .call(
                        SnapshotServiceGrpc.getRestoreMethod(),
                        RestoreRequest.newBuilder()
                                .setRestoreId("interrupted")
                                .setBegin(RestoreBegin.newBuilder()
                                        .setClusterId(clusterId())
                                        .setReplace(true))
                                .build());
        Cli.Result status = operator.run("quorum status");
        restoreNewest();
        assertThat(status.exitCode()).isEqualTo(9);
        assertThat(status.out()).contains("omnirelay mesh backup restore");
    }
}
