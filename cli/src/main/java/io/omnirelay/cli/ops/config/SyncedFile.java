package io.omnirelay.cli.ops.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.ops.ShellCommand;
import io.omnirelay.cli.output.FileTrouble;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file that follows a config document. It is replaced atomically and only if its content changes, and the reload command
 * runs after each replacement until it has succeeded once.
 *
 * @param check  must accept a new content before it replaces the file; null: there is no such command
 * @param reload null: there is no such command
 * @param limit  for each run of either command
 */
public record SyncedFile(
        Path file, @Nullable String check, @Nullable String reload, Duration limit, Streams streams) {
    /**
     * Makes the file match the document.
     *
     * @return whether the file was replaced or a reload was still due
     * @throws RegistryException if the file cannot be written, or a command fails
     */
    public boolean update(ConfigDocument config) throws InterruptedException {
        Path target = OutputFile.resolved(file);
        // It survives a crash between the replacement and the reload.
        Path due = target.resolveSibling("." + target.getFileName() + ".reload-due");
        byte[] content = render(config).getBytes(StandardCharsets.UTF_8);
        try {
            boolean differs = !Files.exists(target) || !Arrays.equals(Files.readAllBytes(target), content);
            if (differs) {
                replace(config, target, content, due);
                report(config, "written");
            }
            if (reload == null || !Files.exists(due)) {
                return differs;
            }
            run("--exec", reload, config, target, "The file is current, but was not reloaded.");
            Files.delete(due);
            report(config, "reloaded");
            return true;
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write " + file + ": " + FileTrouble.reason(e),
                    "Its directory must exist and be writable.",
                    e);
        }
    }

    private String render(ConfigDocument config) {
        boolean isYaml = ConfigContent.formatOf(file.toString()) == ConfigFormat.CONFIG_FORMAT_YAML;
        return config.hasText() || isYaml ? ConfigContent.text(config) : Json.of(config.getDocument()) + "\n";
    }

    private void replace(ConfigDocument config, Path target, byte[] content, Path due)
            throws IOException, InterruptedException {
        // In the same directory, so that relative includes work. Hidden, so that patterns such as *.conf skip it.
        Path candidate = target.resolveSibling(".new-" + ProcessHandle.current().pid() + "." + target.getFileName());
        try {
            OutputFile.prepare(candidate, target, out -> out.writeBytes(content));
            if (check != null) {
                run(
                        "--check",
                        check,
                        config,
                        candidate,
                        "The file is unchanged. Correct the document, or roll it back.");
            }
            if (reload != null) {
                Files.write(due, new byte[0]);
            }
            OutputFile.move(candidate, target);
        } finally {
            Files.deleteIfExists(candidate);
        }
    }

    private void run(String option, String command, ConfigDocument config, Path subject, String hint)
            throws InterruptedException {
        String revision = Long.toString(config.getMeta().getModRevision());
        Map<String, String> variables =
                Map.of("CONFIG_NAME", config.getName(), "CONFIG_REVISION", revision, "CONFIG_FILE", subject.toString());
        Optional<String> failure = ShellCommand.run(command, variables, limit);
        if (failure.isPresent()) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED, option + " " + failure.get() + " for revision " + revision, hint);
        }
    }

    /** Prints what happened to the file. */
    public void report(ConfigDocument config, String what) {
        streams.out()
                .println(file + ": " + what + ", revision " + config.getMeta().getModRevision());
        streams.flush();
    }
}
