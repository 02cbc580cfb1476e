package io.meshkit.server.quorum.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.v1.AddQuorumMemberRequest;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.ReplaceQuorumMemberRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberRequestsTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:9440", "[::]:9440"})
    void wildcardAddress_isRefusedForANewMember_butIsReadFromARecord(String wildcard) {
        AddQuorumMemberRequest add = AddQuorumMemberRequest.newBuilder()
                .setNode("node-4")
                .setHttpsAddress(wildcard)
                .setGrpcAddress("localhost:9441")
                .setRaftAddress("localhost:9442")
                .setNodeAddress("localhost:9443")
                .build();
        ReplaceQuorumMemberRequest replace = ReplaceQuorumMemberRequest.newBuilder()
                .setNode("node-4")
                .setHttpsAddress("localhost:9440")
                .setGrpcAddress("127.0.0.1:9441")
                .setRaftAddress("[::1]:9442")
                .setNodeAddress(wildcard)
                .build();
        QuorumMemberRecord stored = QuorumMemberRecord.newBuilder()
                .setNode("node-1")
                .setRaftAddress(wildcard)
                .build();

        assertThatThrownBy(() -> MemberRequests.toMember(add)).hasMessageContainingAll("httpsAddress", "wildcard");
        assertThatThrownBy(() -> MemberRequests.toMember(replace)).hasMessageContainingAll("nodeAddress", "wildcard");
        assertThat(QuorumMembers.toMember(stored).address()).isEqualTo(wildcard);
    }
}
