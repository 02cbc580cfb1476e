package io.omnirelay.cli;

import io.omnirelay.cli.mesh.RecordArguments;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.records.SharedVerbs;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Builds the picocli command tree of {@code omnirelay} lazily. Reading a command's options takes a hundred times as
 * long as reading its name, and doing so for the whole tree would dominate startup. So at each level
 * <ul>
 *   <li>only the command to run is added, if the arguments begin with its path, as in {@code mesh peers list -v};
 *   <li>else commands that the arguments do not name are added with their names and descriptions only, which is all
 *       that help and suggestions need.
 * </ul>
 */
final class CommandTree {
    /** picocli's default for {@code @Command(name)}. */
    private static final String UNNAMED = "<main class>";

    /**
     * What is known of a command without reading its options.
     *
     * @param names its name, followed by its aliases
     * @param declaration its class or method, or null for one of the {@link SharedVerbs}
     */
    private record Subcommand(
            List<String> names,
            List<String> description,
            boolean hidden,
            @Nullable AnnotatedElement declaration) {
        String name() {
            return names.getFirst();
        }
    }

    private final IFactory factory;
    private final Map<Class<?>, List<Class<?>>> subcommandClasses;
    private final boolean loadsAll;
    private final Set<String> argumentWords;
    private final List<String> commandPath;

    private CommandTree(
            IFactory factory,
            Map<Class<?>, List<Class<?>>> subcommandClasses,
            boolean loadsAll,
            Collection<String> arguments) {
        this.factory = factory;
        this.subcommandClasses = subcommandClasses;
        this.loadsAll = loadsAll;
        this.argumentWords = new HashSet<>(arguments);
        this.commandPath = arguments.stream()
                .takeWhile(argument -> !argument.startsWith("-"))
                .toList();
    }

    /** Returns a tree with every command in full, as the help pages need. */
    static CommandTree whole(IFactory factory, Map<Class<?>, List<Class<?>>> subcommandClasses) {
        return new CommandTree(factory, subcommandClasses, true, List.of());
    }

    /** Returns a tree for one invocation, which fully loads only the commands that the arguments name. */
    static CommandTree forArguments(
            IFactory factory, Map<Class<?>, List<Class<?>>> subcommandClasses, Collection<String> arguments) {
        return new CommandTree(factory, subcommandClasses, false, arguments);
    }

    /** Returns the paths of all visible commands and groups below the given command class, without aliases. */
    List<List<String>> paths(Class<?> type) {
        List<List<String>> paths = new ArrayList<>();
        for (Subcommand child : childrenOf(type)) {
            if (child.hidden()) {
                continue;
            }
            String name = child.name();
            paths.add(List.of(name));
            for (List<String> subpath :
                    child.declaration() instanceof Class<?> group ? paths(group) : List.<List<String>>of()) {
                paths.add(Stream.concat(Stream.of(name), subpath.stream()).toList());
            }
        }
        return paths;
    }

    void addBelow(CommandLine root, Class<?> type) {
        addBelow(root, type, 0);
    }

    private void addBelow(CommandLine parent, Class<?> type, int depth) {
        Optional<AnnotatedElement> commandToRun =
                loadsAll || depth >= commandPath.size() ? Optional.empty() : find(type, commandPath.get(depth));
        if (commandToRun.isPresent()) {
            add(parent, commandToRun.get(), depth);
            return;
        }
        for (Subcommand child : childrenOf(type)) {
            AnnotatedElement declaration = child.declaration();
            if (!loadsAll && child.names().stream().noneMatch(argumentWords::contains)) {
                CommandSpec stub = CommandSpec.create()
                        .aliases(child.names().stream().skip(1).toArray(String[]::new));
                stub.usageMessage()
                        .description(child.description().stream().limit(1).toArray(String[]::new))
                        .hidden(child.hidden());
                parent.addSubcommand(child.name(), stub);
            } else if (declaration != null) {
                add(parent, declaration, depth);
            } else {
                CommandLine verb = SharedVerbs.build(child.name(), find(type, "put"), factory);
                verb.getCommandSpec()
                        .usageMessage()
                        .description(child.description().toArray(String[]::new));
                RecordArguments.addAll(
                        verb.getCommandSpec(), RecordGroup.of(type).orElseThrow());
                parent.addSubcommand(child.name(), verb);
            }
        }
    }

    private void add(CommandLine parent, AnnotatedElement child, int depth) {
        CommandLine subcommand = new CommandLine(child, factory);
        if (child instanceof Class<?> type) {
            addBelow(subcommand, type, depth + 1);
        }
        RecordArguments.addAll(
                subcommand.getCommandSpec(),
                RecordGroup.of(parent.getCommandSpec().userObject().getClass()).orElse(null));
        parent.addSubcommand(names(child, commandOf(child)).get(0), subcommand);
    }

    /** Finds a subcommand by name. Reading annotations is slow, so those with a matching Java name are tried first. */
    private Optional<AnnotatedElement> find(Class<?> type, String name) {
        List<AnnotatedElement> candidates = new ArrayList<>(subcommandClasses.getOrDefault(type, List.of()));
        if (addsMethodsManually(type)) {
            candidates.addAll(Arrays.asList(type.getDeclaredMethods()));
        }
        String normalizedName = name.replace("-", "");
        return candidates.stream()
                .filter(child -> normalizedJavaName(child).equals(normalizedName) && hasName(child, name))
                .findFirst()
                .or(() -> candidates.stream()
                        .filter(child -> hasName(child, name))
                        .findFirst());
    }

    private static String normalizedJavaName(AnnotatedElement child) {
        String name = child instanceof Method method
                ? method.getName()
                : ((Class<?>) child).getSimpleName().replaceFirst("Command$", "");
        return name.toLowerCase(Locale.ROOT);
    }

    private static boolean hasName(AnnotatedElement child, String name) {
        Command command = child.getAnnotation(Command.class);
        return command != null && names(child, command).contains(name);
    }

    /** Returns the subcommands in help order. */
    private List<Subcommand> childrenOf(Class<?> type) {
        List<AnnotatedElement> declarations = new ArrayList<>(subcommandClasses.getOrDefault(type, List.of()));
        if (addsMethodsManually(type)) {
            declarations.addAll(CommandLine.getCommandMethods(type, null));
        }

        List<Subcommand> children = new ArrayList<>();
        for (AnnotatedElement child : declarations) {
            Command command = commandOf(child);

            children.add(
                    new Subcommand(names(child, command), List.of(command.description()), command.hidden(), child));
        }
        RecordGroup.of(type)
                .ifPresent(group -> SharedVerbs.missingFrom(
                                group, children.stream().map(Subcommand::name).toList())
                        .forEach((name, description) ->
                                children.add(new Subcommand(List.of(name), description, false, null))));
        if (children.isEmpty()) {
            return children;
        }
        List<String> everyday = EverydayCommands.of(commandOf(type).name());
        children.sort(Comparator.comparingInt(
                child -> everyday.contains(child.name()) ? everyday.indexOf(child.name()) : everyday.size()));
        return children;
    }

    /** Returns true if this tree must add the class's command methods, because picocli does not. */
    private static boolean addsMethodsManually(Class<?> type) {
        Command group = type.getAnnotation(Command.class);
        return group != null && !group.addMethodSubcommands();
    }

    private static Command commandOf(AnnotatedElement child) {
        Command command = child.getAnnotation(Command.class);
        if (command == null) {
            throw new IllegalStateException(child + " is not a command");
        }
        return command;
    }

    /** Returns the command's name, followed by its aliases. */
    private static List<String> names(AnnotatedElement child, Command command) {
        List<String> names = new ArrayList<>();
        boolean unnamed = command.name().equals(UNNAMED) && child instanceof Method;
        names.add(unnamed ? ((Method) child).getName() : command.name());
        names.addAll(Arrays.asList(command.aliases()));
        return names;
    }
}
