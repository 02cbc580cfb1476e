package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import io.omnirelay.cli.common.Masks;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.input.YamlText;
import io.omnirelay.cli.mesh.kinds.FieldOption;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.function.Consumer;
import org.yaml.snakeyaml.nodes.Node;
import picocli.CommandLine.Model.OptionSpec;

/** The options that set the fields of a record, and the file whose fields they override. */
public final class RecordFields extends RecordArguments {

    public RecordFields() {}

    /** For a command outside the kind's group. */
    public RecordFields(RecordGroup group) {
        this.group = group;
    }

    @Override
    void addArguments() {
        if (descriptor.readsFile()) {
            command.addOption(OptionSpec.builder("-f", "--file")
                    .type(String.class)
                    .paramLabel("FILE")
                    .description(
                            "Read the fields from a YAML or JSON file; - for standard input. Other options override the"
                                    + " file.")
                    .order(FieldOption.HELP_ORDER)
                    .build());
        }
        descriptor.fields().forEach(field -> field.addTo(command));
    }

    public boolean isGiven(String option) {
        return command.findOption(option).getValue() != null;
    }

    /** Reads the file, and returns what sets its fields and then those of the options. */
    Consumer<Message.Builder> read() {
        String file = descriptor.readsFile() ? command.findOption("--file").getValue() : null;
        Node content = file == null
                ? null
                : YamlText.parse(file, YamlText.read(file, mesh().streams().in()));
        return record -> {
            if (file != null && content != null) {
                YamlMessageReader.readFile(file, content, record);
            }
            descriptor.fields().forEach(field -> field.apply(command, record));
        };
    }

    public <B extends Message.Builder> B setIn(B record) {
        read().accept(record);
        return record;
    }

    /** Returns the fields that an update changes: those of the record, and those that were given as empty. */
    public Masks updateMask(Message record) {
        Masks mask = new Masks(record);
        for (FieldOption field : descriptor.fields()) {
            if (field.isGiven(command) && !field.path().equals("meta.labels")) {
                mask.add(field.path());
            }
        }
        return mask;
    }
}
