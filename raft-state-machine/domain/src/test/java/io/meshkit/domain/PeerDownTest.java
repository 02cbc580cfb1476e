package io.meshkit.domain;

import static io.meshkit.v1.DownReason.DOWN_REASON_CHECK_FAILED;
import static io.meshkit.v1.DownReason.DOWN_REASON_EXITED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerDownTest {
    private static final PeerDown FAILED = DownReasons.of(DOWN_REASON_CHECK_FAILED, "status 503");

    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    private Peer after(Message request) {
        assertThat(registry.mutate(request).error()).isNull();
        return registry.query(GetPeerRequest.newBuilder().setId("p").build(), GetPeerResponse.class)
                .getPeer();
    }

    private static Message leave(PeerDown down) {
        return Make.leave("p", 0).toBuilder().setDown(down).build();
    }

    private static Message registerDown() {
        return Make.register("p").toBuilder().setDown(FAILED).build();
    }

    @Test
    void leave_withoutAReason_isACleanStop_butKeepsAnEarlierReason() {
        registry.atNewestLevel().mutate(Make.register("p"));
        assertThat(after(Make.leave("p", 0))).matches(DownReasons::isCleanStop);

        Peer failed = after(leave(FAILED));
        assertThat(after(Make.leave("p", 0))).isEqualTo(failed);
        assertThat(after(Make.register("p")).hasDown()).isFalse();
    }

    @Test
    void time_staysWithTheReason_andIsNeverInTheFuture() {
        registry.atNewestLevel().mutate(Make.register("p"));
        PeerDown imported =
                FAILED.toBuilder().setSince(Timestamps.fromMillis(1)).build();
        assertThat(after(leave(imported)).getDown()).isEqualTo(imported);

        assertThat(after(leave(DownReasons.of(DOWN_REASON_CHECK_FAILED, "refused")))
                        .getDown())
                .isEqualTo(imported.toBuilder().setMessage("refused").build());

        Peer exited = after(leave(PeerDown.newBuilder()
                .setReason(DOWN_REASON_EXITED)
                .setSince(Timestamps.MAX_VALUE)
                .build()));
        assertThat(exited.getDown().getSince()).isEqualTo(exited.getMeta().getUpdatedAt());
    }

    @Test
    void register_asDown_neverReplacesAPeerThatIsAlive() {
        registry.atNewestLevel();
        assertThat(after(registerDown()).getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
        assertThat(after(Make.leased("p", 3000)).hasDown()).isFalse();

        assertThat(registry.mutate(registerDown()).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void expiredLease_isAReason_untilItIsRenewed() {
        registry.atNewestLevel();
        long lease = after(Make.leased("p", 3000)).getLease().getId();

        Peer suspect = after(Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, lease, 1)));
        assertThat(DownReasons.describe(suspect.getDown())).isEqualTo("lease expired");
        assertThat(after(Make.settle(1, Make.step(LeaseStep.Kind.RENEW, lease, 2)))
                        .hasDown())
                .isFalse();
    }

    @Test
    void message_mustBeShortAndPrintable() {
        registry.atNewestLevel().mutate(Make.register("p"));
        String raw = "\033[1ma\r\n\0b " + "ä".repeat(600);

        assertThat(registry.mutate(leave(FAILED.toBuilder().setMessage("a\nb").build()))
                        .code())
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(registry.mutate(leave(
                                FAILED.toBuilder().setMessage("a".repeat(513)).build()))
                        .code())
                .isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(after(leave(DownReasons.of(DOWN_REASON_EXITED, raw)))
                        .getDown()
                        .getMessage())
                .isEqualTo("a b " + "ä".repeat(252) + "...");
    }

    @Test
    void belowLevel4_noReasonIsStored() {
        long lease = after(Make.leased("p", 3000)).getLease().getId();

        assertThat(after(Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, lease, 1)))
                        .hasDown())
                .isFalse();
        assertThat(after(Make.leave("p", 0)).hasDown()).isFalse();
    }
}
