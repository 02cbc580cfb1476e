package io.omnirelay.cli.mesh.config;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PromoteConfigRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.cli.input.YamlText;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.RecordTables;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.transport.internal.TextFiles;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config}: reads, patches and deletes config documents, which the registry stores for
 * applications like Kubernetes ConfigMaps. A document is either a text file or a structured JSON object. The exception
 * is {@code validate}, which checks a registry server's own configuration offline.
 */
@Manages(RecordGroup.CONFIG)
@Command(
        name = "config",
        description = "Manages config documents: files such as application.yml, and JSON objects.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ConfigCommand {
    static final String NAME_HELP = "The document's name.";

    @ParentCommand
    MeshCommand mesh;

    public MeshCommand mesh() {
        return mesh;
    }

    @Command(
            aliases = "show",
            description =
                    "Shows one document. Of a text document it prints the exact text; -o wide shows its metadata too.")
    int get(
            @Parameters(paramLabel = "NAME", defaultValue = "mesh", description = NAME_HELP) String name,
            @Option(
                            names = "--key",
                            paramLabel = "PATH",
                            description = "Print only the raw value at this path, such as server.port or hosts[0].")
                    @Nullable
                    String key,
            @Option(names = "--revision", paramLabel = "REVISION", description = "Show an earlier version.") @Nullable
                    Long revision) {
        try (Session session = mesh.session()) {
            Documents documents = new Documents(mesh, session);
            Message response = revision == null ? documents.getCurrent(name) : documents.getVersion(name, revision);
            ConfigDocument config = response instanceof GetConfigResponse current
                    ? current.getConfig()
                    : ((GetConfigVersionResponse) response).getConfig();
            if (key == null) {
                mesh.print(response, () -> printDocument(config));
            } else {
                Value value = Value.newBuilder()
                        .setStringValue(lookUpValue(config, key))
                        .build();
                mesh.print(value, () -> mesh.streams().out().println(value.getStringValue()));
            }
            if (ConfigReleases.isRunning(config.getRelease())) {
                mesh.streams()
                        .note(
                                "some instances get the candidate of a running release; see: omnirelay mesh config status "
                                        + config.getName());
            }
        }
        return 0;
    }

    private String lookUpValue(ConfigDocument config, String key) {
        ConfigValues values = ConfigValues.of(config);
        // A Spring YAML file can have sections that apply only to certain profiles or cloud platforms.
        boolean dependsOnProfile = values.dependsOnProfile(key);
        String value = values.get(key)
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        "config " + config.getName() + " has no key " + key
                                + (dependsOnProfile ? ", except for a Spring profile or a cloud platform" : ""),
                        (dependsOnProfile ? "The option --key ignores sections for a profile or a platform. " : "")
                                + "See its keys with: omnirelay mesh config get " + config.getName()));
        if (dependsOnProfile && values.get("spring.profiles").isPresent()) {
            mesh.streams()
                    .note("config " + config.getName() + " selects its Spring profiles itself; with other profiles, "
                            + key + " may have another value");
        }
        return value;
    }

    private void printDocument(ConfigDocument config) {
        Streams streams = mesh.streams();
        // A text document is normally printed as it is. Print the details with metadata instead if the document is
        // structured, or if -o wide or -o name was given.
        if (!config.hasText() || streams.rows() != Streams.Rows.FITTING) {
            mesh.printDetails(config);
        } else if (streams.outTerminal()) {
            TextFiles.withoutByteOrderMark(config.getText().getContent())
                    .lines()
                    .forEach(streams.out()::println);
        } else {
            streams.out().print(config.getText().getContent());
        }
    }

    @Command(description = "Lists the last 20 versions of a document, newest first.")
    int history(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--release",
                            paramLabel = "N",
                            description =
                                    "Show the release of the version with this number: its instances, and who or what ended it.")
                    @Nullable
                    Long released) {
        if (released != null) {
            return mesh.view(
                    ConfigServiceGrpc.getGetConfigVersionMethod(),
                    GetConfigVersionRequest.newBuilder()
                            .setName(name)
                            .setVersion(released)
                            .build(),
                    response -> ReleaseView.print(name, response.getVersion(), mesh.streams()));
        }
        return mesh.view(
                ConfigServiceGrpc.getListConfigHistoryMethod(),
                Documents.historyRequest(name),
                response -> RecordTables.CONFIG_VERSIONS.print(response.getVersionsList(), mesh.streams()));
    }

    @Command(description = "Ends a release by making its candidate the current version, for all instances.")
    int promote(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--revision",
                            paramLabel = "REVISION",
                            description = "Promote the candidate only if it has this revision.")
                    @Nullable
                    Long revision,
            @Mixin MutationFlags flags) {
        try (Session session = mesh.session()) {
            Documents documents = new Documents(mesh, session);
            PromoteConfigRequest.Builder request =
                    PromoteConfigRequest.newBuilder().setName(name);
            if (revision == null) {
                // Without a release, the registry says so whatever the revision is.
                ConfigDocument record = documents.readCurrent(name);
                request.setRevision(
                        (record.hasRelease() ? record.getRelease().getCandidate() : record.getMeta()).getModRevision());
            } else {
                request.setRevision(revision);
            }
            documents.printRelease(
                    session.call(ConfigServiceGrpc.getPromoteConfigMethod(), request.build(), flags.options()));
        }
        return 0;
    }

    @Command(description = "Ends a release by withdrawing its candidate. Its instances return to the current version.")
    int abort(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--revision",
                            paramLabel = "REVISION",
                            description = "Abort the release only if its candidate has this revision.")
                    long revision,
            @Mixin MutationFlags flags) {
        try (Session session = mesh.session()) {
            new Documents(mesh, session)
                    .printRelease(session.call(
                            ConfigServiceGrpc.getAbortConfigReleaseMethod(),
                            AbortConfigReleaseRequest.newBuilder()
                                    .setName(name)
                                    .setRevision(revision)
                                    .build(),
                            flags.options()));
        }
        return 0;
    }

    @IgnoredOptions({"--consistency"})
    @Command(
            description =
                    "Shows which version of a document each running instance has applied or rejected, and its release.")
    int status(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            defaultValue = "100",
                            description = "Show at most this many instances, up to 1000; those with a problem come"
                                    + " first. Default: ${DEFAULT-VALUE}.")
                    int limit,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description = "Filter by a substring of the instance's name or principal.")
                    @Nullable
                    String search) {
        if (limit < 1) {
            throw OptionValues.invalid("--limit", Integer.toString(limit), "a number from 1 to 1000");
        }
        return mesh.view(
                ConfigServiceGrpc.getGetConfigStatusMethod(),
                GetConfigStatusRequest.newBuilder()
                        .setName(name)
                        .setLimit(limit)
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                response -> ConfigStatusView.print(response, mesh.streams()));
    }

    @Command(
            description =
                    "Applies a JSON merge patch (RFC 7396) to a structured document; creates the document if it does"
                            + " not exist.")
    int patch(
            @Parameters(paramLabel = "NAME", defaultValue = "mesh", description = NAME_HELP) String name,
            @Option(names = "--patch", paramLabel = "JSON", description = "The patch as text; null removes a field.")
                    @Nullable
                    String patch,
            @Option(
                            names = {"-f", "--file"},
                            paramLabel = "FILE",
                            description = "Read the patch from a YAML or JSON file; - for standard input.")
                    @Nullable
                    String file,
            @Mixin LabelFlags labels,
            @Mixin PurgedFlag purged,
            @Mixin MutationFlags flags) {
        boolean changesLabels = labels.labelsToSet != null || labels.labelsToRemove != null;
        Struct mergePatch;
        if (patch != null && file == null) {
            mergePatch = parsePatch("--patch", patch);
        } else if (patch == null && file != null) {
            mergePatch = parsePatch(file, YamlText.read(file, mesh.streams().in()));
        } else if (patch == null && changesLabels) {
            mergePatch = Struct.getDefaultInstance();
        } else {
            throw RegistryException.invalid(
                    "a patch needs either --patch or --file",
                    "Specify exactly one of them, for example --patch '{\"a\": 1}'.");
        }
        return mesh.mutate(
                ConfigServiceGrpc.getPatchConfigMethod(),
                PatchConfigRequest.newBuilder()
                        .setName(name)
                        .setPatch(mergePatch)
                        .setAllowPurged(purged.isAllowed)
                        .putAllSetLabels(labels.labelsToSet())
                        .addAllRemoveLabels(labels.labelsToRemove())
                        .build(),
                flags);
    }

    /**
     * Parses a merge patch, and warns about each key without a value.
     *
     * @param source the option or file name, for messages
     */
    private Struct parsePatch(String source, String text) {
        return StructReader.parse(
                source,
                text,
                key -> mesh.streams()
                        .note(source + ": " + key
                                + " has no value, so the patch removes it; write \"\" for an empty string"));
    }

    @IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
    @Command(
            description = {
                "Checks the server.yaml of a registry node, not a config document; for that, use put --dry-run.",
                ConfigValidation.DOCUMENT_HINT,
                "Validates the node's settings, or the defaults, against the transport policy; needs no quorum."
                        + " Prints the findings for every endpoint with hints, a summary and the downgrade ratio."
            },
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {
                "0:A server would start with this configuration.",
                "1:A server would not start: there are violations."
            })
    int validate(
            @Option(
                            names = {"-f", "--config"},
                            paramLabel = "FILE",
                            description = "The server's YAML file.")
                    @Nullable
                    String config,
            @Option(
                            names = "--set",
                            paramLabel = "KEY=VALUE",
                            description = "Override a setting from the file. Repeatable.")
                    @Nullable
                    List<String> overrides,
            @Option(names = "--format", paramLabel = "FORMAT", description = "Output format: text (default) or json.")
                    @Nullable
                    String format,
            // Accepted only to tell those who pass a document where to check it.
            @Parameters(arity = "0..1", paramLabel = "DOCUMENT", hidden = true) @Nullable String document) {
        if (document != null) {
            throw RegistryException.invalid(
                    "unexpected argument " + ShellWord.quote(document)
                            + "; this command checks the server.yaml of a registry node, which is given with --config",
                    ConfigValidation.DOCUMENT_HINT);
        }
        if (format != null && !format.equals("text") && !format.equals("json")) {
            throw OptionValues.invalid("--format", format, "text or json");
        }
        boolean json = format == null ? mesh.global().format() == Format.JSON : format.equals("json");
        return ConfigValidation.run(config, overrides == null ? List.of() : overrides, json, mesh.streams());
    }
}
