package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import io.omnirelay.cli.mesh.kinds.Verb;

/** The options of the descriptor's verb that has the command's name. They set fields of its request. */
public final class RecordVerb extends RecordArguments {

    @Override
    void addArguments() {
        declared().options().forEach(option -> option.addTo(command));
    }

    public Verb declared() {
        return descriptor.verb(command.name());
    }

    public Message request(RecordName name) {
        return name.setIn(declared().request(command)).build();
    }
}
