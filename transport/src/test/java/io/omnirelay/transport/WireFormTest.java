package io.omnirelay.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.Shard;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class WireFormTest {
    private static ListShardsResponse holding(ByteString bytes) {
        return ListShardsResponse.newBuilder()
                .setNextCursor("c")
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                ListShardsResponse.SHARDS_FIELD_NUMBER,
                                UnknownFieldSet.Field.newBuilder()
                                        .addLengthDelimited(bytes)
                                        .build())
                        .build())
                .build();
    }

    @Test
    void whole_putsEncodedFieldsWhereTheyBelong() {
        Shard shard = Shard.newBuilder().setShardId("a").build();

        ListShardsResponse whole = WireForm.whole(holding(shard.toByteString()));

        assertThat(whole)
                .isEqualTo(ListShardsResponse.newBuilder()
                        .setNextCursor("c")
                        .addShards(shard)
                        .build());
    }

    @Test
    void whole_ofAWholeMessage_isTheMessage() {
        ListShardsResponse message =
                ListShardsResponse.newBuilder().setNextCursor("c").build();

        assertThat(WireForm.whole(message)).isSameAs(message);
    }

    @Test
    void whole_unreadable_fails() {
        ListShardsResponse broken = holding(ByteString.copyFrom(new byte[] {(byte) 0xff, 1}));

        assertThatThrownBy(() -> WireForm.whole(broken))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ListShardsResponse");
    }

    @Test
    void half_leavesTheRecordEncoded_andLosesNothing() throws IOException {
        PeerMutationResponse answer = PeerMutationResponse.newBuilder()
                .setPeer(Peer.newBuilder().setId("a"))
                .setResult(MutationResult.newBuilder().setRevision(7))
                .build();

        PeerMutationResponse half =
                (PeerMutationResponse) WireForm.half(PeerMutationResponse.getDefaultInstance(), answer.toByteString());

        assertThat(half.hasPeer()).isFalse();
        assertThat(half.getResult()).isEqualTo(answer.getResult());
        assertThat(WireForm.whole(half)).isEqualTo(answer);
    }

    @Test
    void half_withoutOneRecordInFront_isWhole() throws IOException {
        for (Message answer : List.of(
                PeerMutationResponse.getDefaultInstance(),
                PeerMutationResponse.newBuilder()
                        .setResult(MutationResult.newBuilder().setRevision(7))
                        .build(),
                ListPeersResponse.newBuilder()
                        .addPeers(Peer.newBuilder().setId("a"))
                        .addPeers(Peer.newBuilder().setId("b"))
                        .build())) {
            assertThat(WireForm.half(answer.getDefaultInstanceForType(), answer.toByteString()))
                    .isEqualTo(answer);
        }
    }
}
