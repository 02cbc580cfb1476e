package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Links of the docs lead somewhere, and their commands are ones that can be typed. */
class DocsTest {
    private static final Path ROOT = Path.of("..");
    private static final CommandLine PROGRAM = Main.wholeCommandLine(Streams.ofProcess());
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\\n(.*?)^```");
    /** The program, and its words up to where the shell has its own use for a character. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:^|[ (])(?:\\./)?omnirelay ((?:'[^']*'|\"[^\"]*\"|[^#|>&;)'\"])*)");

    private static final Pattern INLINE = Pattern.compile("`(?:\\./)?omnirelay ([^`]+)`");
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"(?:[^\"$]|\\$\\([^)]*\\)|\\$\\w)*\"|[^\\s'\"])+");

    static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
                Stream<Path> deploy = Files.walk(ROOT.resolve("deploy"))) {
            return Stream.of(Stream.of(ROOT.resolve("README.md"), ROOT.resolve("CHANGELOG.md")), docs, deploy)
                    .flatMap(pages -> pages)
                    .filter(page -> page.toString().endsWith(".md"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void links_leadSomewhere(Path page) throws IOException {
        List<String> dead = new ArrayList<>();
        Matcher links = LINK.matcher(withoutCode(Files.readString(page)));
        while (links.find()) {
            String link = links.group(1);
            if (!link.matches("[a-z]+:.*") && !exists(page, link)) {
                dead.add(link);
            }
        }
        assertThat(dead).as("dead links in %s", page).isEmpty();
    }

    private static boolean exists(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty()
                ? page
                : page.resolveSibling(URLDecoder.decode(parts[0], StandardCharsets.UTF_8))
                        .normalize();
        return Files.exists(target)
                && (parts.length == 1 || anchors(Files.readString(target)).contains(parts[1]));
    }

    /** As GitHub makes them of headings. */
    private static Set<String> anchors(String text) {
        return HEADING.matcher(text)
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .strip()
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static String withoutCode(String text) {
        return text.replaceAll("(?ms)^```.*?^```", "").replaceAll("`[^`\n]*`", "");
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commands_canBeTyped(Path page) throws IOException {
        String text = Files.readString(page);
        List<String> wrong = new ArrayList<>();
        Matcher blocks = BLOCK.matcher(text);
        while (blocks.find()) {
            Matcher commands =
                    COMMAND.matcher(blocks.group(1).replace("\\\n", " ").replace("\n", "; "));
            while (commands.find()) {
                List<String> words = words(commands.group(1));
                if (!words.isEmpty() && isOfThisProgram(words.get(0))) {
                    try {
                        var unused = PROGRAM.parseArgs(words.toArray(String[]::new));
                    } catch (ParameterException e) {
                        wrong.add(String.join(" ", words) + ": " + e.getMessage());
                    }
                }
            }
        }
        INLINE.matcher(withoutBlocks(text))
                .results()
                .map(command -> words(command.group(1).replace('\n', ' ')))
                .filter(words -> isOfThisProgram(words.get(0)) && !isKnown(words))
                .forEach(words -> wrong.add(String.join(" ", words)));
        assertThat(wrong).isEmpty();
    }

    private static boolean isOfThisProgram(String word) {
        return Set.of("mesh", "quorum", "doctor", "probe", "console", "completion")
                .contains(word);
    }

    private static String withoutBlocks(String text) {
        return text.replaceAll("(?ms)^```.*?^```", "");
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> word.group().replaceAll("['\"]", ""))
                // A number is a valid value for nearly every option.
                .map(word -> word.matches("\\$\\w+") ? "1" : word)
                .toList();
    }

    /** Whether its words name commands: {@code a|b} names two, and the rest may be left to the reader. */
    private static boolean isKnown(List<String> words) {
        CommandLine command = PROGRAM;
        for (String word : words) {
            if (command.getSubcommands().isEmpty() || word.startsWith("-") || word.startsWith("…")) {
                return true;
            }
            CommandLine next = null;
            for (String name : word.split("\\|")) {
                next = command.getSubcommands().get(name);
                if (next == null) {
                    return false;
                }
            }
            command = next;
        }
        return true;
    }
}
