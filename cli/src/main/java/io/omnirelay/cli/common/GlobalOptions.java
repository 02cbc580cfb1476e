package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.TransportMode;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.JsonPathTemplate;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams.Rows;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The picocli options of every command that calls a quorum (a cluster of registry servers), and their parsing. */
public final class GlobalOptions {
    private static final String TRANSPORT_VARIABLE = "OMNIRELAY_TRANSPORT";
    private static final String JSONPATH = "jsonpath=";

    @Option(
            names = "--context",
            paramLabel = "NAME|FILE|DIR",
            scope = ScopeType.INHERIT,
            description =
                    "A named context, the client.yaml of the quorum, or its directory. Default: $$OMNIRELAY_CONTEXT,"
                            + " then the quorum"
                            + " that was selected or started last, then $$OMNIRELAY_STATE_DIR/quorum,"
                            + " ~/.omnirelay/quorum.")
    @Nullable
    String context;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Same as --output json.")
    boolean json;

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            scope = ScopeType.INHERIT,
            description = "Output format: table (default), wide (all columns), name (names only), json, yaml or"
                    + " jsonpath=TEMPLATE.")
    @Nullable
    String output;

    @Option(names = "--no-headers", scope = ScopeType.INHERIT, description = "Print tables without their heading.")
    boolean noHeaders;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            scope = ScopeType.INHERIT,
            description = "Time limit for each call, including retries: 500ms, 10s (default), 2m.")
    @Nullable
    String timeout;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            scope = ScopeType.INHERIT,
            description = "Read consistency: linearizable (default), local, at-least:REVISION or bounded:TIME.")
    @Nullable
    String consistency;

    @Option(
            names = "--node",
            paramLabel = "NODE",
            scope = ScopeType.INHERIT,
            description = "Send calls to this node only, for example node-2.")
    @Nullable
    String node;

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "auto (HTTP/3, falling back to HTTP/2), http3 or grpc-h3 (gRPC over HTTP/3), http2 (gRPC over"
                    + " HTTP/2, HTTPS port) or grpc (gRPC port). Default: $$OMNIRELAY_TRANSPORT, then the"
                    + " setting in client.yaml, then auto.")
    @Nullable
    String transport;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Print details of each call to standard error: node, protocol, encoding, time, request id,"
                    + " revision, and why HTTP/3 was not used.")
    boolean verbose;

    public Format format() {
        if (json || (output != null && output.startsWith(JSONPATH))) {
            return Format.JSON;
        }
        if (output == null) {
            return Format.TABLE;
        }
        return switch (output) {
            case "table", "wide", "name" -> Format.TABLE;
            case "json" -> Format.JSON;
            case "yaml" -> Format.YAML;
            default ->
                throw OptionValues.invalid("--output", output, "table, wide, name, json, yaml or jsonpath=TEMPLATE");
        };
    }

    /** Returns the template of {@code -o jsonpath=TEMPLATE}, or null for other formats. */
    public @Nullable JsonPathTemplate template() {
        if (output == null || !output.startsWith(JSONPATH)) {
            return null;
        }
        try {
            return JsonPathTemplate.parse(output.substring(JSONPATH.length()));
        } catch (IllegalArgumentException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "--output: " + e.getMessage(),
                    "Specify a template such as -o jsonpath='{.peers[*].id}'. To see the fields, use -o json.",
                    e);
        }
    }

    /**
     * Returns how much of each record a table shows: all columns (WIDE), only names, or what fits the terminal
     * (FITTING).
     */
    public Rows rows() {
        return switch (json || output == null ? "" : output) {
            case "wide" -> Rows.WIDE;
            case "name" -> Rows.NAMES;
            default -> Rows.FITTING;
        };
    }

    /** Overrides {@code --context}, for commands that select the quorum with another option. */
    public void useContext(String fileOrDirectory) {
        context = fileOrDirectory;
    }

    public @Nullable String context() {
        return context;
    }

    public @Nullable String node() {
        return node;
    }

    public boolean verbose() {
        return verbose;
    }

    /**
     * Returns the transport from {@code --transport}, else from the environment, else the given default.
     *
     * @throws RegistryException INVALID_REQUEST for an unknown transport
     */
    public TransportMode transport(Map<String, String> environment, TransportMode defaultTransport) {
        String variable = environment.getOrDefault(TRANSPORT_VARIABLE, "");
        String transportName = transport != null ? transport : variable;
        if (transportName.isEmpty() && transport == null) {
            return defaultTransport;
        }
        try {
            return TransportMode.parse(transportName);
        } catch (IllegalArgumentException e) {
            throw OptionValues.invalid(
                    transport != null ? "--transport" : TRANSPORT_VARIABLE,
                    transportName,
                    "auto, http3, http2, grpc or grpc-h3");
        }
    }

    /** Returns the call settings from {@code --node} and {@code --timeout}, which defaults to the given duration. */
    public CallSettings settings(Duration timeoutDefault) {
        Duration deadline = timeout == null ? timeoutDefault : OptionValues.duration("--timeout", timeout);
        return CallSettings.DEFAULT.withDeadline(deadline).withNode(node);
    }

    /** Returns the value of {@code --timeout}, or null if it is not given. */
    public @Nullable Duration timeout() {
        return timeout == null ? null : OptionValues.duration("--timeout", timeout);
    }

    /** Parses {@code --consistency} into read options. */
    public ReadOptions readOptions() {
        ReadOptions.Builder read = ReadOptions.newBuilder();
        if (consistency == null) {
            return read.build();
        }
        String[] parts = consistency.split(":", 2);
        String argument = parts.length == 2 ? parts[1] : "";
        ReadLevel level = ReadLevel.forNumber(
                Names.parse(ReadLevel.getDescriptor(), parts[0]).getNumber());
        read.setLevel(level);
        switch (level) {
            case READ_LEVEL_AT_LEAST -> {
                if (!argument.matches("\\d{1,16}")) {
                    throw OptionValues.invalid("--consistency", consistency, "at-least:REVISION");
                }
                read.setMinRevision(Long.parseLong(argument));
            }
            case READ_LEVEL_BOUNDED -> {
                Duration staleness = OptionValues.duration("--consistency", argument);
                // RegistryException.millis only converts milliseconds to a protobuf Duration.
                read.setMaxStaleness(RegistryException.millis(staleness.toMillis()));
            }
            default -> {
                if (!argument.isEmpty()) {
                    throw OptionValues.invalid("--consistency", consistency, parts[0] + " without an argument");
                }
            }
        }
        return read.build();
    }
}
