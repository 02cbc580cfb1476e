package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No mutation of the API reads a blank value as "all records". */
class BlankSelectorsTest {
    private static Stream<Message> mutations() {
        return Contract.rpcs().stream()
                .map(rpc ->
                        (Message) ((PrototypeMarshaller<?>) rpc.method().getRequestMarshaller()).getMessagePrototype())
                .filter(request -> Commands.isMutation(request.getDescriptorForType()));
    }

    @Test
    void everySelector_ofAMutation_mustNotBeBlank() {
        List<Message> requests = mutations()
                // A restore must accept whatever a backup holds.
                .filter(request -> !request.getDescriptorForType().getName().equals("RestoreRequest"))
                .flatMap(request -> withEachSelectorBlank(request).stream())
                .toList();

        assertThat(requests)
                .isNotEmpty()
                .allSatisfy(request -> assertThatThrownBy(() -> BlankSelectors.check(request))
                        .hasMessageContaining("Selector has only whitespace"));
        mutations().forEach(BlankSelectors::check);
    }

    private static List<Message> withEachSelectorBlank(Message empty) {
        List<Message> variants = new ArrayList<>();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            List<?> values = List.of();
            if (field.getName().endsWith("selector")) {
                values = List.of(" ");
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && !field.isMapField()
                    && field.getMessageType().getFullName().startsWith("meshkit.")) {
                values = withEachSelectorBlank(
                        empty.toBuilder().newBuilderForField(field).build());
            }
            values.forEach(value -> variants.add(empty.toBuilder()
                    .setField(field, field.isRepeated() ? List.of(value) : value)
                    .build()));
        }
        return variants;
    }

    @Test
    void everyMutation_withATarget_refusesAnEmptyOrBlankOne() {
        List<String> accepted = mutations()
                .filter(request -> isValid(request, "") || isValid(request, " "))
                .map(request -> request.getDescriptorForType().getName())
                .toList();

        // These act on the quorum as a whole, on its only experiment, or on the caller's own token.
        assertThat(accepted)
                .containsExactlyInAnyOrder(
                        "FenceWritesRequest",
                        "LeaveReplicationRequest",
                        "RejoinRegionRequest",
                        "RenewTokenRequest",
                        "ShareCredentialsRequest",
                        "StopExperimentRequest",
                        "UnfenceWritesRequest");
    }

    private static boolean isValid(Message empty, String text) {
        Message.Builder request = empty.toBuilder();
        empty.getDescriptorForType().getFields().stream()
                .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.STRING && !field.isRepeated())
                .forEach(field -> request.setField(field, text));
        return RegistryStateMachine.validate(Commands.withRequestId(Commands.wrap(request.build(), "tester"), "r"))
                .isEmpty();
    }
}
