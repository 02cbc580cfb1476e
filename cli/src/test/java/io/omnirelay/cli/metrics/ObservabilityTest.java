package io.omnirelay.cli.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.observe.MetricFamilies;
import io.meshkit.server.observe.MetricFamily;
import io.meshkit.server.observe.MetricFamily.Type;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Alerts and dashboards ask for metrics and labels that a node has, and so do the docs. {@link
 * RunningMetrics} holds the table of metrics to a running quorum, and {@code .ci/checks/alerts} has Prometheus evaluate them.
 */
class ObservabilityTest {
    private static final Path FILES = Path.of("../deploy/observability");
    private static final Pattern METRIC =
            Pattern.compile("\\b((?:meshkit|omnirelay|mesh)_[A-Za-z0-9_]+)(?:\\{([^}]*)})?");
    private static final Pattern MATCHER = Pattern.compile("([a-z_]+) *(?:=~|!~|!=|=) *\"");
    private static final Pattern GROUPING =
            Pattern.compile("\\b(?:by|on|without|ignoring|group_left) *\\(([a-z_, ]*)\\)");

    /** Prometheus's own. */
    private static final Set<String> OF_TARGETS = Set.of("job", "instance");

    private static final Map<String, MetricFamily> TABLE =
            MetricFamilies.ALL.stream().collect(Collectors.toMap(MetricFamily::name, Function.identity()));

    static List<Path> files() throws IOException {
        try (Stream<Path> dashboards = Files.list(FILES.resolve("dashboards"))) {
            return Stream.concat(Stream.of(FILES.resolve("alerts.yaml")), dashboards.sorted())
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void expressions_askForWhatThereIs(Path file) throws IOException {
        List<String> expressions = new ArrayList<>();
        // JSON is YAML, too.
        collect(new Yaml().load(Files.readString(file)), expressions);
        assertThat(expressions).hasSizeGreaterThan(5);
        for (String expression : expressions) {
            assertThat(unknown(expression)).as(expression).isEmpty();
        }
    }

    private static void collect(Object node, List<String> expressions) {
        if (node instanceof Map<?, ?> map) {
            if (map.get("expr") instanceof String expression) {
                expressions.add(expression);
            }
            map.values().forEach(value -> collect(value, expressions));
        } else if (node instanceof List<?> list) {
            list.forEach(value -> collect(value, expressions));
        }
    }

    private static Set<String> unknown(String expression) {
        Set<String> unknown = new TreeSet<>();
        Set<String> labels = new TreeSet<>(OF_TARGETS);
        Matcher metrics = METRIC.matcher(expression);
        while (metrics.find()) {
            MetricFamily family = family(metrics.group(1));
            if (family == null) {
                unknown.add(metrics.group(1));
                continue;
            }
            Set<String> own = labels(family);
            labels.addAll(own);
            Matcher matchers = MATCHER.matcher(Objects.requireNonNullElse(metrics.group(2), ""));
            while (matchers.find()) {
                if (!own.contains(matchers.group(1))) {
                    unknown.add(family.name() + " by " + matchers.group(1));
                }
            }
        }
        Matcher groupings = GROUPING.matcher(expression);
        while (groupings.find()) {
            Stream.of(groupings.group(1).split(","))
                    .map(String::strip)
                    .filter(label -> !label.isEmpty() && !labels.contains(label))
                    .forEach(unknown::add);
        }
        return unknown;
    }

    private static MetricFamily family(String series) {
        MetricFamily family = TABLE.get(series);
        if (family != null) {
            // A histogram alone has no values.
            return family.type() == Type.HISTOGRAM ? null : family;
        }
        MetricFamily whole = TABLE.get(series.replaceFirst("_(bucket|count|sum)$", ""));
        return whole == null || whole.type() == Type.COUNTER || whole.type() == Type.GAUGE ? null : whole;
    }

    private static Set<String> labels(MetricFamily family) {
        Set<String> labels = new TreeSet<>(OF_TARGETS);
        labels.addAll(family.labels());
        if (family.type() == Type.HISTOGRAM) {
            labels.add("le");
        } else if (family.type() == Type.SUMMARY) {
            labels.add("quantile");
        }
        return labels;
    }

    static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(Path.of("../docs"))) {
            return docs.filter(page -> page.toString().endsWith(".md"))
                    .filter(page -> !page.endsWith("metrics.md"))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void docs_nameOnlyRaftMetricsThatExist(Path page) throws IOException {
        assertThat(METRIC.matcher(Files.readString(page)).results().map(name -> name.group(1)))
                .noneMatch(name -> name.startsWith("meshkit_raft_") && !name.endsWith("_") && family(name) == null);
    }
}
