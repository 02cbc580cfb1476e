package io.meshkit.jepsen.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class CountersTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final Account account = new Account(new PrintStream(printed, true, StandardCharsets.UTF_8));
    private final Counters counters = new Counters(account);

    private List<String> troubles() {
        return Lines.of(printed.toString(StandardCharsets.UTF_8).lines().toList())
                .troubles();
    }

    @Test
    void delivered_eachOnce_isWell() throws Exception {
        counters.delivered("a", 1);
        counters.acknowledged("a", 1);
        counters.delivered("a", 2);
        counters.acknowledged("a", 2);
        counters.awaitDelivered(1);
        counters.found("a", 2);

        assertThat(troubles()).isEmpty();
    }

    @Test
    void delivered_twiceOrWithAGap_isTrouble() {
        counters.delivered("a", 1);
        counters.delivered("a", 1);
        counters.delivered("a", 3);

        assertThat(troubles()).hasSize(2).first().asString().contains("delivered a 1 after 1");
        assertThat(troubles().get(1)).contains("skipped a 2");
    }

    @Test
    void delivered_withoutWhatNobodyKnows_isWell() {
        counters.delivered("a", 1);
        counters.doubtful("a", 2);
        counters.delivered("a", 3);

        assertThat(troubles()).isEmpty();
    }

    @Test
    void awaitDelivered_neverDelivered_isTrouble() throws Exception {
        counters.acknowledged("a", 1);
        counters.awaitDelivered(1);

        assertThat(troubles()).singleElement().asString().contains("never delivered a 1");
    }

    @Test
    void found_lessThanAcknowledged_orMoreThanWritten_isTrouble() {
        counters.acknowledged("a", 5);
        counters.doubtful("a", 6);
        counters.found("a", 5);
        counters.found("a", 6);
        assertThat(troubles()).isEmpty();

        counters.found("a", 4);
        counters.found("a", 7);
        assertThat(troubles()).hasSize(2);
    }

    @Test
    void lines_readWhatTheAccountSays() {
        account.ready();
        account.written(12);
        account.written(7);
        account.delivered();
        account.done();

        Lines lines = Lines.of(printed.toString(StandardCharsets.UTF_8).lines().toList());
        assertThat(lines.counts())
                .containsEntry("writes", 2L)
                .containsEntry("changes", 1L)
                .containsEntry("slowest-ms", 12L);
    }
}
