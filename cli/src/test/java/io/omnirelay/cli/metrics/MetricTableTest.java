package io.omnirelay.cli.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.probes.ProbeMetric;
import io.meshkit.server.observe.MetricFamilies;
import io.meshkit.server.observe.MetricFamily;
import io.omnirelay.cli.ClassFiles;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.StringEntry;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The table of metrics has those that the server's code registers, and no others. The code has to name each in full, at the
 * beginning of a text; labels may follow. {@link RunningMetrics} compares the table with a running quorum, which also has the
 * numbers of the Raft library.
 */
class MetricTableTest {
    /** The character stands for whatever is put together with the text. */
    private static final Pattern METRIC =
            Pattern.compile("((?:meshkit|omnirelay|mesh)_[a-z0-9_]*[a-z0-9])(?:[{\\x01].*)?", Pattern.DOTALL);

    @Test
    void table_isWhatTheCodeRegisters() {
        assertThat(inCode())
                .as("metrics in the server's code, and the rows of MetricFamilies")
                .isEqualTo(MetricFamilies.ALL.stream()
                        .filter(family -> family.ratisMetric().isEmpty())
                        .map(MetricFamily::name)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static Set<String> inCode() {
        Set<String> names = new TreeSet<>();
        ProbeMetric.ALL.forEach(metric -> names.add(metric.name()));
        for (ClassModel model : ClassFiles.models(MetricFamilies.class)) {
            if (model.thisClass().asInternalName().endsWith("Families")) {
                continue;
            }
            model.constantPool().forEach(entry -> {
                if (entry instanceof StringEntry text) {
                    Matcher metric = METRIC.matcher(text.stringValue());
                    if (metric.matches()) {
                        names.add(metric.group(1));
                    }
                }
            });
        }
        return names;
    }
}
