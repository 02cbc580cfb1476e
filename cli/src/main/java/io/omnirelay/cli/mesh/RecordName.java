package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import io.omnirelay.cli.mesh.kinds.RecordDescriptor.Key;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The arguments that identify a record. For {@code watch} they are optional. */
public final class RecordName extends RecordArguments {

    @Override
    void addArguments() {
        boolean isOptional = command.name().equals("watch");
        // The API cannot watch the workers of one namespace.
        List<Key> keys = isOptional && group == RecordGroup.WORKERS ? List.of() : descriptor.keys();
        for (Key key : keys) {
            command.addPositional(PositionalParamSpec.builder()
                    .index(Integer.toString(keys.indexOf(key)))
                    .arity(isOptional ? "0..1" : "1")
                    .required(!isOptional)
                    .type(String.class)
                    .paramLabel(key.label())
                    .description(key.help() + (isOptional ? " Default: all." : ""))
                    .build());
        }
    }

    /** Returns the value of each argument, which is empty if it was omitted. */
    private List<String> values() {
        return command.positionalParameters().stream()
                .limit(descriptor.keys().size())
                .map(argument -> Objects.toString(argument.getValue(), ""))
                .toList();
    }

    public String value() {
        return String.join("/", values());
    }

    /** Sets the name in a record or a request. */
    public <B extends Message.Builder> B setIn(B message) {
        List<String> values = values();
        for (int i = 0; i < values.size(); i++) {
            message.setField(
                    message.getDescriptorForType()
                            .findFieldByName(descriptor.keys().get(i).field()),
                    values.get(i));
        }
        return message;
    }
}
