package io.meshkit.server.careless;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One call of a careless client, and how often it is repeated.
 *
 * @param requests one, unless the RPC takes a stream of them
 */
record Episode(MethodDescriptor method, List<Message> requests, Transport transport, Habit habit, int calls) {
    enum Transport {
        GRPC_PORT,
        GRPC_OVER_HTTPS,
        SESSION,
        REST,
        HTTP3
    }

    enum Habit {
        /** Reads the whole response, or the beginning of a stream. */
        READS,
        /** Keeps the call open, and reads nothing. */
        NEVER_READS,
        CANCELS,
        SENDS_AFTER_THE_DEADLINE,
        SENDS_MOST_OF_THE_REQUEST,
        SENDS_GARBAGE,
        SENDS_AN_ODD_HEADER
    }

    Episode(MethodDescriptor method, Message request, Transport transport, Habit habit, int calls) {
        this(method, List.of(request), transport, habit, calls);
    }

    String fullMethodName() {
        return method.getService().getFullName() + "/" + method.getName();
    }

    long bytes() {
        return calls * requests.stream().mapToLong(Message::getSerializedSize).sum();
    }

    @Override
    public String toString() {
        String fields = requests.getFirst().getAllFields().keySet().stream()
                .map(field -> field.getName())
                .collect(Collectors.joining(" "));
        return "%d × %s (%s; %d bytes) over %s, %s"
                .formatted(calls, method.getName(), fields, bytes() / calls, transport, habit);
    }
}
