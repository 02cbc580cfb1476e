package io.omnirelay.cli.surface;

import io.omnirelay.agent.supervise.EventLog;
import io.omnirelay.cli.Main;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.StateLocation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * What can be typed after {@code omnirelay}: every command, option and argument under each of its names, so that a new name
 * beside the old breaks nothing; the exit codes; and the environment variables.
 */
final class CommandSurface {
    /** In the usage of a program that reads its arguments without picocli: a command with its options. */
    private static final Pattern COMMAND = Pattern.compile("(?m)^ {2}([a-z]+) .*$");

    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*( [A-Z]+)?");
    private static final Pattern EXIT_CODE = Pattern.compile("(?<=[:,\\n] {1,4})\\d+(?= +[a-z])");

    private final Set<String> lines = new TreeSet<>();

    private CommandSurface() {}

    static Set<String> lines() {
        CommandSurface surface = new CommandSurface();
        try {
            surface.command("omnirelay", whole());
            surface.command("omnirelay bench", new CommandLine(Class.forName("io.meshkit.bench.Main")));
            surface.command("omnirelay jepsen run", new CommandLine(Class.forName("io.meshkit.jepsen.run.RunCommand")));
            surface.command(
                    "omnirelay jepsen matrix", new CommandLine(Class.forName("io.meshkit.jepsen.run.MatrixCommand")));
            surface.usage("omnirelay jepsen", usage("io.meshkit.jepsen.Main"));
            surface.usage("omnirelay server", usage("io.meshkit.server.Options"));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("a program has moved; read its commands where they are now", e);
        }
        // One class from each module that reads the command line's variables.
        Stream.of(Main.class, EventLog.class, Streams.class, StateLocation.class)
                .flatMap(type -> ClassFiles.texts(type).stream())
                .filter(text -> text.matches("OMNIRELAY_[A-Z_]*[A-Z]"))
                .forEach(surface.lines::add);
        return surface.lines;
    }

    private static CommandLine whole() throws ReflectiveOperationException {
        Method whole = open(Main.class.getDeclaredMethod("wholeCommandLine", Streams.class));
        return (CommandLine) whole.invoke(null, Streams.ofProcess());
    }

    private static String usage(String program) throws ReflectiveOperationException {
        Field usage = open(Class.forName(program).getDeclaredField("USAGE"));
        return (String) usage.get(null);
    }

    private static <T extends AccessibleObject> T open(T member) {
        member.setAccessible(true);
        return member;
    }

    private void command(String path, CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        lines.add(path);
        spec.options().forEach(option -> option(path, option, command));
        List<PositionalParamSpec> arguments = spec.positionalParameters();
        arguments.forEach(argument -> argument(path, argument, arguments.size() > 1));
        spec.usageMessage().exitCodeList().keySet().forEach(code -> lines.add(path + " exit code " + code));
        // An alias is a key of its own.
        command.getSubcommands().forEach((name, child) -> command(path + " " + name, child));
    }

    private void option(String path, OptionSpec option, CommandLine command) {
        List<String> names = new ArrayList<>(List.of(option.names()));
        if (option.negatable()) {
            names.add(command.getNegatableOptionTransformer()
                    .makeNegative(option.longestName(), command.getCommandSpec()));
        }
        for (String name : names) {
            String use = path + " " + name;
            if (option.arity().min() == 0) {
                lines.add(use);
            }
            if (option.arity().max() > 0) {
                lines.add(use + " VALUE");
                accepted(option).forEach(value -> lines.add(use + " " + value));
            }
            if (option.isMultiValue()) {
                lines.add(use + " VALUE (repeated)");
            }
        }
        if (option.required()) {
            lines.add(path + " needs " + String.join(" or ", option.names()));
        }
    }

    /** @param labelled of several, the labels tell when two have changed places */
    private void argument(String path, PositionalParamSpec argument, boolean labelled) {
        int place = argument.index().min() + 1;
        String use = path + " argument " + place;
        lines.add(use);
        if (labelled) {
            lines.add(use + " means = " + argument.paramLabel());
        }
        accepted(argument).forEach(value -> lines.add(use + " accepts " + value));
        if (argument.isMultiValue()) {
            lines.add(use + " (and more)");
        }
        if (argument.required()) {
            lines.add(path + " needs argument " + place);
        }
    }

    private static List<String> accepted(ArgSpec argument) {
        List<String> values = new ArrayList<>();
        if (argument.completionCandidates() != null) {
            argument.completionCandidates().forEach(values::add);
        }
        for (Class<?> type : argument.typeInfo().getAuxiliaryTypes()) {
            if (type.isEnum()) {
                Arrays.stream(type.getEnumConstants()).map(String::valueOf).forEach(values::add);
            }
        }
        return values;
    }

    private void usage(String path, String text) {
        lines.add(path);
        int exit = text.toLowerCase(Locale.ROOT).indexOf("exit code");
        EXIT_CODE
                .matcher(text.substring(exit))
                .results()
                .forEach(code -> lines.add(path + " exit code " + code.group()));
        String commands = text.substring(0, exit);
        List<MatchResult> all = COMMAND.matcher(commands).results().toList();
        if (all.isEmpty()) {
            options(path, commands);
        }
        for (MatchResult each : all) {
            lines.add(path + " " + each.group(1));
            options(path + " " + each.group(1), each.group());
        }
    }

    /** An option that takes a value is also named without it in explanations. */
    private void options(String path, String text) {
        Set<String> uses = new TreeSet<>();
        OPTION.matcher(text).results().forEach(use -> uses.add(use.group().replaceFirst(" .*", " VALUE")));
        uses.stream().filter(use -> !uses.contains(use + " VALUE")).forEach(use -> lines.add(path + " " + use));
    }
}
