package io.meshkit.raft.ratis;

import io.meshkit.raft.Member;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports members whose configured Raft address has no effect, because the stored membership overrides it. */
final class ChangedAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ChangedAddresses.class);

    private ChangedAddresses() {}

    static void warn(List<Member> configured, List<Member> stored) {
        describe(configured, stored).forEach(LOG::warn);
    }

    /** Members that are in only one of the lists were added or removed, which is normal. */
    static List<String> describe(List<Member> configured, List<Member> stored) {
        List<String> differences = new ArrayList<>();
        for (Member member : configured) {
            for (Member known : stored) {
                if (known.id().equals(member.id()) && !known.address().equalsIgnoreCase(member.address())) {
                    differences.add("member " + member.id().value() + " is configured at " + member.address()
                            + " but stored at " + known.address() + ", and the stored address is used. Put the stored"
                            + " address back in server.yaml. To move a member, add a new member at the new address"
                            + " and remove the old one");
                }
            }
        }
        return differences;
    }
}
