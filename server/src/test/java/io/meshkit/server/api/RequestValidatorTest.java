package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.Command;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.omnirelay.mesh.control.v1.ShardListRequest;
import io.omnirelay.transport.internal.MessageNesting;
import io.omnirelay.transport.json.ProtoJson;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RequestValidatorTest {
    private static final long MILLISECONDS = 1_798_000_000_000L;
    private static final UnknownFieldSet UNKNOWN = UnknownFieldSet.newBuilder()
            .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private static Message validate(Message request) {
        return RequestValidator.validate(request, record -> Optional.empty());
    }

    private static Peer peer(long seconds, int nanos) {
        return Peer.newBuilder()
                .setId("p")
                .setHealth(PeerHealth.newBuilder()
                        .setReportedAt(
                                Timestamp.newBuilder().setSeconds(seconds).setNanos(nanos)))
                .build();
    }

    private static RegisterPeerRequest register(Peer peer) {
        return RegisterPeerRequest.newBuilder().setPeer(peer).build();
    }

    private static PutConfigRequest put(Value value) {
        return PutConfigRequest.newBuilder().setDocument(Structs.of("a", value)).build();
    }

    private static Value nested(int levels) {
        return levels == 0 ? Values.of(1) : Values.of(Structs.of("a", nested(levels - 1)));
    }

    private static RestoreRequest restore(RegistryRecord.Builder record) {
        return RestoreRequest.newBuilder()
                .setPart(RestorePart.newBuilder().addRecords(record))
                .build();
    }

    static Stream<Arguments> invalid() {
        Message transaction = TransactRequest.newBuilder()
                .addOperations(TransactionOperation.newBuilder().setRegisterPeer(register(peer(1, 0))))
                .addOperations(TransactionOperation.newBuilder().setRegisterPeer(register(peer(Long.MIN_VALUE, 0))))
                .build();
        Message mixedSigns = RegisterPeerRequest.newBuilder()
                .setLeaseTtl(Duration.newBuilder().setSeconds(5).setNanos(-1))
                .build();
        Value list = Values.of(ListValue.newBuilder()
                .addValues(Values.of(1))
                .addValues(Values.of(Double.NaN))
                .build());
        return Stream.of(
                Arguments.of(register(peer(MILLISECONDS, 0)), "peer.health.reportedAt", "look like milliseconds"),
                Arguments.of(register(peer(1, -1)), "peer.health.reportedAt", "fraction of a second"),
                Arguments.of(transaction, "operations[1].registerPeer.peer.health.reportedAt", "years 1 to 9999"),
                Arguments.of(mixedSigns, "leaseTtl", "same sign"),
                Arguments.of(register(Peer.newBuilder().setStatusValue(99).build()), "peer.status", "STATUS_ALIVE"),
                Arguments.of(ListPeersRequest.newBuilder().addStatusesValue(-1).build(), "statuses[0]", "no value -1"),
                Arguments.of(put(list), "document.a[1]", "finite"),
                Arguments.of(put(Value.getDefaultInstance()), "document.a", "with no field set"),
                Arguments.of(put(nested(31)), "document" + ".a".repeat(31), "31 levels"));
    }

    @ParameterizedTest(name = "{1}: {2}")
    @MethodSource("invalid")
    void valueWithoutAJsonForm_isRefusedWithItsPath(Message request, String field, String explanation) {
        assertThatThrownBy(() -> validate(request)).isInstanceOfSatisfying(RegistryException.class, e -> {
            assertThat(e.detail().getField()).isEqualTo(field);
            assertThat(e.toString()).contains(explanation);
        });
    }

    @Test
    void validRequest_isNotCopied() {
        Stream.of(
                        register(peer(1_798_000_000L, 5)),
                        put(nested(30)),
                        ShardListRequest.newBuilder().addStatusesValue(99).build())
                .forEach(request -> assertThat(validate(request)).isSameAs(request));
    }

    @Test
    void unknownFields_areDiscardedAtEveryLevel() {
        assertThat(validate(withUnknown(UNKNOWN))).isEqualTo(withUnknown(UnknownFieldSet.getDefaultInstance()));
    }

    private static Message withUnknown(UnknownFieldSet unknown) {
        Peer.Builder peer = peer(1, 0).toBuilder()
                .addEndpoints(PeerEndpoint.newBuilder().setAddress("a").setUnknownFields(unknown));
        peer.getHealthBuilder().getReportedAtBuilder().setUnknownFields(unknown);
        Value leaf = Values.of(1).toBuilder().setUnknownFields(unknown).build();
        ListValue list =
                ListValue.newBuilder().addValues(leaf).setUnknownFields(unknown).build();
        Struct struct = Structs.of("b", Values.of(list)).toBuilder()
                .setUnknownFields(unknown)
                .build();
        return TransactRequest.newBuilder()
                .addOperations(TransactionOperation.newBuilder().setRegisterPeer(register(peer.build())))
                .addOperations(TransactionOperation.newBuilder().setPutConfig(put(Values.of(struct))))
                .setUnknownFields(unknown)
                .build();
    }

    @Test
    void storedInvalidValue_writtenBack_becomesWhatJsonShows_alsoInARetry() {
        Peer stored = peer(MILLISECONDS, 0).toBuilder()
                .setMeta(RecordMeta.newBuilder().setModRevision(7))
                .setUnknownFields(UNKNOWN)
                .build();
        Message request = register(stored.toBuilder().setZone("b").build());
        RegisterPeerRequest.Builder shown = RegisterPeerRequest.newBuilder();
        ProtoJson.parse(ProtoJson.print(request), shown);

        assertThat(RequestValidator.validate(request, record -> Optional.of(stored)))
                .isEqualTo(shown.build());
        assertThat(RequestValidator.validate(request, record -> Optional.of(shown.getPeer())))
                .isEqualTo(shown.build());
        assertThatThrownBy(() ->
                        RequestValidator.validate(register(peer(MILLISECONDS + 1, 0)), record -> Optional.of(stored)))
                .hasMessageContaining("reportedAt");
    }

    @Test
    void restore_keepsRecordsAsTheyWereStored_ifItsLogEntryCanBeParsed() throws Exception {
        Message odd = restore(RegistryRecord.newBuilder()
                .setPeer(peer(MILLISECONDS, 0).toBuilder().setUnknownFields(UNKNOWN)));
        assertThat(validate(odd)).isSameAs(odd);

        Value lists = Values.of(ListValue.newBuilder().addValues(Values.of(1)).build());
        for (int i = 0; i < 30; i++) {
            lists = Values.of(Structs.of("a", lists));
        }
        RestoreRequest deepest = restore(RegistryRecord.newBuilder()
                .setConfig(ConfigDocument.newBuilder().setDocument(Structs.of("a", lists))));
        LogEntry entry = LogEntry.newBuilder()
                .addCommands(Command.newBuilder().setRestore((RestoreRequest) validate(deepest)))
                .build();
        assertThat(LogEntry.parseFrom(entry.toByteString())).isEqualTo(entry);
        assertThatThrownBy(() -> validate(restore(RegistryRecord.newBuilder()
                        .setConfig(ConfigDocument.newBuilder()
                                .setDocument(nested(32).getStructValue())))))
                .hasMessageContaining("part.records[0] is nested too deeply");
    }

    @Test
    void deepestDocument_canBeParsedInEveryMessageThatHoldsOne() {
        Stream<Descriptor> responses =
                Contract.rpcs().stream().map(verb -> verb.responsePrototype().getDescriptorForType());

        assertThat(Stream.concat(responses, Stream.of(LogEntry.getDescriptor(), BackupPart.getDescriptor()))
                        .mapToInt(type -> levelOfDocument(type, new HashSet<>()))
                        .max()
                        .orElseThrow())
                .isEqualTo(100 - MessageNesting.DOCUMENT_MESSAGES_MAX + 1);
    }

    /** Negative if the type holds no document. A batch of watch events is not nested in another one. */
    private static int levelOfDocument(Descriptor type, Set<FieldDescriptor> path) {
        if (type.equals(Struct.getDescriptor())) {
            return 0;
        }
        int deepest = Integer.MIN_VALUE;
        for (FieldDescriptor field : type.getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && path.add(field)) {
                deepest = Math.max(deepest, 1 + levelOfDocument(field.getMessageType(), path));
                path.remove(field);
            }
        }
        return deepest;
    }
}
