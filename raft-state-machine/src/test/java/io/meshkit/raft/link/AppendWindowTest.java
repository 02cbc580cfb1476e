package io.meshkit.raft.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class AppendWindowTest {
    private static final int ENTRY_BYTES = 50_000;
    private static final StateMachineLogEntryProto BODY = StateMachineLogEntryProto.newBuilder()
            .setLogData(ByteString.copyFrom(new byte[ENTRY_BYTES]))
            .build();

    private long nowNanos;
    private final AppendWindow window = new AppendWindow(() -> nowNanos);
    private long sentIndex;
    private long matchIndex;

    /** Offers Ratis's largest request for as long as the window has room. */
    private void fill() {
        while (!window.isFull(matchIndex, sentIndex > matchIndex)) {
            AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder();
            LongStream.rangeClosed(1, 80)
                    .forEach(i ->
                            request.addEntriesBuilder().setIndex(sentIndex + i).setStateMachineLogEntry(BODY));
            window.send(request);
            LogEntryProto last = request.getEntriesList().getLast();
            assertThat(last.getIndex()).isEqualTo(sentIndex + request.getEntriesCount());
            sentIndex = last.getIndex();
        }
    }

    @Test
    void slowNetwork_hasAboutASecondOfDataInFlight() {
        int entriesPerSecond = 20;
        for (int i = 0; i < 1_000; i++) {
            fill();
            assertThat(sentIndex - matchIndex).isBetween(1L, (long) entriesPerSecond);
            nowNanos += TimeUnit.SECONDS.toNanos(1) / entriesPerSecond;
            matchIndex++;
        }
    }

    @Test
    void fastNetwork_doublesTheDataWithEachRoundTrip() {
        for (int i = 0; i < 8; i++) {
            fill();
            nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
            matchIndex = sentIndex;
        }

        assertThat(matchIndex * ENTRY_BYTES).isGreaterThan(30_000_000);
    }

    @Test
    void appendsThatHaveFailed_doNotBlockTheNextOnes() {
        fill();
        long firstWindow = sentIndex;
        sentIndex = 0;

        fill();

        assertThat(sentIndex).isEqualTo(firstWindow);
    }
}
