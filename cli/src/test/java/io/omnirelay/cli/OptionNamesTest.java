package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Samples;
import io.meshkit.testing.Slow;
import io.meshkit.v1.CanIResponse;
import io.omnirelay.cli.EveryCommand.Sample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the request field that each option of each command changes: an error about that field must name the option. */
@Order(1)
@Slow
class OptionNamesTest {
    /** One of them suits nearly every option. */
    private static final List<String> VALUES =
            List.of("7", "k=v", "7s", "active", "mesh.read", "2030-01-31T12:00:00Z", "passive", "true");

    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        registry.on("CanI", q -> CanIResponse.newBuilder().setAllowed(true).build());
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    @Test
    @Tag(Samples.TAG)
    void fields_areKnownByTheOptionThatSetsThem() throws Exception {
        List<String> wrong = new ArrayList<>();
        TreeSet<String> seen = new TreeSet<>();
        int found = 0;
        for (Sample sample : Samples.of(EveryCommand.in(directory))) {
            // Several may set one field, as --limit the size of a page: then each of them is right.
            Map<String, Set<String>> setBy = new TreeMap<>();
            Set<String> untried = new TreeSet<>();
            Message usual = request(sample.with());
            for (OptionSpec option : sample.spec().options()) {
                boolean apart = CommonOptions.isCommon(option)
                        || option.arity().max() == 0
                        // A file that it would write.
                        || option.type() == Path.class
                        || sample.arguments().stream().anyMatch(List.of(option.names())::contains);
                // What many commands have in common is tried with one of each group.
                if (apart || !seen.add(sample.path().replaceFirst(" [^ ]+$", "") + option.longestName())) {
                    untried.add(option.longestName());
                    continue;
                }
                changed(sample, usual, option)
                        .forEach(field -> setBy.computeIfAbsent(field, any -> new TreeSet<>())
                                .add(option.longestName()));
            }
            found += setBy.size();
            setBy.forEach((field, options) -> {
                String named = OptionNames.find(field, sample.spec()).orElse("nothing");
                if (!options.contains(named) && !untried.contains(named)) {
                    wrong.add(sample + ": " + field + " is " + options + ", not " + named);
                }
            });
        }
        assertThat(wrong).isEmpty();
        assertThat(found).isGreaterThan(Samples.count(100));
    }

    private List<String> changed(Sample sample, Message usual, OptionSpec option) {
        if (usual == null) {
            return List.of();
        }
        for (String value : VALUES) {
            Message other = request(sample.with(option.longestName(), value));
            if (other != null && usual.getClass() == other.getClass()) {
                List<String> fields = new ArrayList<>();
                compare(usual, other, "", fields);
                fields.removeIf(field -> field.equals("options.requestId")
                                && !option.longestName().equals("--request-id")
                        || field.endsWith("updateMask")
                        || field.equals("mergePaths")
                        // It is the current time, and not the value of an option.
                        || field.equals("expiresAfter"));
                if (!fields.isEmpty()) {
                    return fields;
                }
            }
        }
        return List.of();
    }

    private Message request(String[] arguments) {
        int before = registry.calls().size();
        cli.run(arguments);
        return registry.calls().size() == before
                ? null
                : registry.calls().get(before).request();
    }

    private static void compare(Message usual, Message other, String path, List<String> fields) {
        for (Map.Entry<FieldDescriptor, Object> entry : other.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            Object before = usual.getField(field);
            String name = path + field.getJsonName();
            if (before.equals(entry.getValue())) {
                continue;
            }
            if (entry.getValue() instanceof Message message
                    && !message.getDescriptorForType().getFullName().startsWith("google.")) {
                compare((Message) before, message, name + ".", fields);
            } else {
                fields.add(name);
            }
        }
    }

    @Test
    void error_namesTheOption_andToProgramsTheField() {
        registry.on("ListPeers", q -> {
            throw new RegistryException(
                    RegistryException.detail(ErrorCode.INVALID_REQUEST, "clusterId is not an id: 'a b'", "letters")
                            .setField("clusterId")
                            .build());
        });
        assertThat(cli.run("mesh", "peers", "list", "--cluster", "a b").err())
                .startsWith("error: INVALID_REQUEST: --cluster is not an id: 'a b'\n");
        assertThat(cli.run("mesh", "peers", "list", "--cluster", "a b", "--json")
                        .err())
                .contains("clusterId is not an id");
    }
}
