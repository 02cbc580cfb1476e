package io.omnirelay.cli.quorum.process;

import io.meshkit.v1.CheckSettingsResponse;
import io.omnirelay.cli.doctor.EffectiveSettings;
import io.omnirelay.cli.doctor.MachineProbe;
import io.omnirelay.cli.installation.Installation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the configuration of a node that cannot be asked for {@code CheckSettings}, by running the server with
 * {@code --print-config} and {@code --check}.
 */
record ServerCheckProcess(List<String> arguments, Map<String, String> environment) {
    private static final List<String> FLAGS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m");
    private static final String NO_OPTIONS_VARIABLE = "";
    private static final int EXIT_CONFIG = 2;
    private static final String WARNING = "warning: ";
    private static final String NOTE = "note: ";

    private record Result(int exitCode, String output) {}

    /** Uses the overrides that a running node was started with, or that a stopped one would be started with. */
    static ServerCheckProcess of(Path config, @Nullable ProcessHandle node, Map<String, String> environment) {
        List<String> arguments = new ArrayList<>(List.of("--config", config.toString()));
        Map<String, String> variables = new HashMap<>(environment);
        if (node != null) {
            List<String> nodeArguments = NodeProcess.arguments(node);
            for (int i = nodeArguments.indexOf(Installation.SERVER) + 1; i < nodeArguments.size() - 1; i++) {
                if (nodeArguments.get(i).equals("--set")) {
                    arguments.addAll(nodeArguments.subList(i, i + 2));
                }
            }
            variables.keySet().removeIf(name -> name.startsWith("OMNIRELAY_"));
            variables.putAll(MachineProbe.environment(node.pid()));
        }
        return new ServerCheckProcess(arguments, variables);
    }

    CheckSettingsResponse check() throws IOException {
        Result settings = run("--print-config");
        if (settings.exitCode() != 0) {
            return parse(settings.exitCode(), settings.output()).build();
        }
        Result check = run("--check");
        return parse(check.exitCode(), check.output())
                .putAllSettings(EffectiveSettings.parse(settings.output()))
                .build();
    }

    /** Parses a heading and its indented messages. Any other output of a failed process is one problem. */
    static CheckSettingsResponse.Builder parse(int exitCode, String output) {
        CheckSettingsResponse.Builder response = CheckSettingsResponse.newBuilder();
        List<String> messages =
                Stream.of(output.strip().split("\\R  ", -1)).skip(1).toList();
        if (exitCode != 0) {
            return exitCode == EXIT_CONFIG && !messages.isEmpty()
                    ? response.addAllProblems(messages)
                    : response.addProblems("the server exited with code " + exitCode + ": " + output.strip());
        }
        for (String message : messages) {
            if (message.startsWith(WARNING)) {
                response.addWarnings(message.substring(WARNING.length()));
            } else if (message.startsWith(NOTE)) {
                response.addNotes(message.substring(NOTE.length()));
            }
        }
        return response;
    }

    private Result run(String action) throws IOException {
        List<String> command = Installation.ofProcess()
                .command(
                        Installation.SERVER,
                        Stream.concat(arguments.stream(), Stream.of(action)).toList(),
                        FLAGS,
                        NO_OPTIONS_VARIABLE,
                        environment);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), output);
    }
}
