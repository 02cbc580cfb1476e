package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.Member;
import io.meshkit.raft.MemberAddresses;
import io.meshkit.raft.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangedAddressesTest {
    @Test
    void changedHostOrPort_isReportedWithBothAddresses() {
        assertThat(ChangedAddresses.describe(
                        List.of(member("node-1", "new", 1), member("node-2", "same", 3)),
                        List.of(member("node-1", "old", 1), member("node-2", "same", 2))))
                .satisfiesExactly(
                        first -> assertThat(first).contains("node-1", "configured at new:1", "stored at old:1"),
                        second -> assertThat(second).contains("node-2", "configured at same:3", "stored at same:2"));
    }

    @Test
    void addedRemovedAndUnchangedMembers_areNotReported() {
        assertThat(ChangedAddresses.describe(
                        List.of(member("node-1", "a", 1), member("node-2", "B", 1)),
                        List.of(member("node-2", "b", 1), member("node-3", "c", 1))))
                .isEmpty();
    }

    @Test
    void changedClientPort_isReported() {
        assertThat(ChangedAddresses.describe(List.of(withHttps("a:443")), List.of(withHttps("a:9440"))))
                .singleElement()
                .asString()
                .contains("HTTPS port is configured at a:443 but stored at a:9440");
    }

    private static Member withHttps(String address) {
        return new Member(new NodeId("node-1"), "a", 1, Member.Role.VOTER, new MemberAddresses(address, "a:2", "a:3"));
    }

    private static Member member(String id, String host, int port) {
        return Member.voter(new NodeId(id), host, port);
    }
}
