package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.cli.adapters.ConfigAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.ShellCommand;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config edit}: opens a config document from the registry in the user's editor, like
 * {@code kubectl edit}. The result is written only if the document has not changed meanwhile.
 */
@Command(
        name = "edit",
        description =
                "Opens a document in $$VISUAL or $$EDITOR, and saves it unless someone else has changed it meanwhile.",
        footer = {"", "A structured document is edited as YAML. If the edit cannot be saved, its file is kept."})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class EditCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Mixin
    PurgedFlag purged;

    @Mixin
    MutationFlags flags;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Streams streams = config.mesh.streams();
        String editor = findEditor(streams);
        try (Session session = config.mesh.session()) {
            ConfigDocument original = session.client().config().get(name);
            Documents.requireNoRelease(original);
            Path file;
            try (TemporaryFile draft =
                    TemporaryFile.inSystemDirectory("omnirelay-" + name + "-", extension(original))) {
                draft.output().write(ConfigContent.text(original).getBytes(StandardCharsets.UTF_8));
                file = draft.keep();
            }
            streams.flush();
            Optional<String> failure =
                    ShellCommand.runInteractive(editor + " \"$CONFIG_FILE\"", Map.of("CONFIG_FILE", file.toString()));
            try {
                save(new Documents(config.mesh, session), original, file, failure);
            } catch (RegistryException e) {
                throw Files.exists(file) ? withRecoveryHint(e, original, file) : e;
            }
        }
        return 0;
    }

    private static String findEditor(Streams streams) {
        return Stream.of("VISUAL", "EDITOR")
                .map(variable -> streams.environment().getOrDefault(variable, ""))
                .filter(command -> !command.isBlank())
                .findFirst()
                .or(() -> streams.inTerminal() ? Optional.of("vi") : Optional.empty())
                .orElseThrow(() -> RegistryException.invalid(
                        "cannot open an editor: EDITOR is not set, and the default, vi, needs a terminal",
                        "Set EDITOR, or use omnirelay mesh config get NAME and omnirelay mesh config put NAME"
                                + " -f FILE."));
    }

    /** Returns the temporary file's extension, by which editors choose their syntax highlighting. */
    private String extension(ConfigDocument document) {
        String format = document.hasText() ? ConfigContent.formatName(document) : "yaml";
        // For plain text, end with the document's name, which may have an extension of its own.
        return format.equals("text") ? "-" + name : "." + format;
    }

    /** Writes the edit to the registry, and deletes the temporary file unless it holds an unsaved edit. */
    private void save(Documents documents, ConfigDocument original, Path file, Optional<String> editorFailure)
            throws IOException {
        Streams streams = config.mesh.streams();
        String text = ConfigContent.read(file.toString(), streams.in(), streams::note);
        boolean isUnchanged = text.equals(ConfigContent.text(original));
        if (isUnchanged || text.isBlank()) {
            Files.delete(file);
        }
        if (editorFailure.isPresent()) {
            throw RegistryException.invalid(
                    "the editor " + editorFailure.get(), "Nothing was changed. To use another editor, set VISUAL.");
        }
        if (isUnchanged || text.isBlank()) {
            config.mesh
                    .textOut()
                    .println("config " + name + ": edit cancelled, the file is "
                            + (isUnchanged ? "unchanged" : "empty"));
            return;
        }
        flags.requireUnchanged(original.getMeta());
        ConfigDocument editedDocument =
                ConfigContent.parse(name, ConfigContent.formatName(original), file.toString(), text);
        String approval = documents
                .write(
                        ConfigAdapter.putRequest(editedDocument).setAllowPurged(purged.isAllowed),
                        original,
                        flags.options())
                .getResult()
                .getApprovalId();
        // A dry run or an approval request does not save the edit, so the file is kept.
        if (flags.changesNothing()) {
            streams.note("to save the edit, run this with the same --reason and --ticket: " + putCommandLine(file)
                    + " --if-match " + ShellWord.quote(flags.ifMatch.replace("\"", ""))
                    + (approval.isEmpty() ? "" : " --approval " + approval));
        } else {
            Files.delete(file);
        }
    }

    private RegistryException withRecoveryHint(RegistryException cause, ConfigDocument original, Path file) {
        return cause.code() == ErrorCode.REVISION_MISMATCH
                ? changedWhileEditing(cause, original, file, putCommandLine(file))
                : new RegistryException(cause.detail().toBuilder()
                        .setHint(cause.detail().getHint() + "\nYour edit is kept in " + file
                                + ". Resolve the error, then run this with the same options: " + putCommandLine(file)
                                + " --if-match "
                                + original.getMeta().getModRevision())
                        .build());
    }

    private String putCommandLine(Path file) {
        return "omnirelay mesh config put " + name + " -f " + ShellWord.quote(file.toString());
    }

    private static RegistryException changedWhileEditing(
            RegistryException error, ConfigDocument original, Path draft, String putCommand) {
        return new RegistryException(error.detail().toBuilder()
                .setMessage("someone else changed config " + original.getName() + " while you were editing it")
                .setHint("Your edit is kept in " + draft + ". See their change with: omnirelay mesh config diff "
                        + original.getName() + " " + original.getMeta().getModRevision()
                        + "\nMerge it into your file, and then run: " + putCommand)
                .build());
    }
}
