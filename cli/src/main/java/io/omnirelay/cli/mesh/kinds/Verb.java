package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A command that calls one RPC of a kind of record.
 *
 * @param rpc supplies the RPC, because showing help must not initialize the API's classes
 * @param options the options that set fields of the request
 * @param confirmation the action to name in the confirmation prompt, or empty if there is none
 */
public record Verb(
        String name,
        Supplier<MethodDescriptor<?, ?>> rpc,
        String confirmation,
        List<String> description,
        List<FieldOption> options) {

    Verb with(FieldOption option) {
        options.add(option);
        return this;
    }

    @SuppressWarnings("unchecked") // Every RPC of the API has messages as request and response.
    public MethodDescriptor<Message, Message> method() {
        return (MethodDescriptor<Message, Message>) rpc.get();
    }

    /** Returns a request with the fields that the given options set. */
    public Message.Builder request(CommandSpec command) {
        Message.Builder request = newRequest();
        options.forEach(option -> option.apply(command, request));
        return request;
    }

    public Message.Builder newRequest() {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method().getRequestMarshaller();
        return Objects.requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
    }
}
