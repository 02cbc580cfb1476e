package io.meshkit.server.quorum.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.server.observe.PrometheusExporter;
import io.meshkit.v1.DiskProblem;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DiskProblemsTest {
    private static final DiskProblem CORRUPTION = DiskProblem.newBuilder()
            .setNode("node-2")
            .setKind(DiskProblem.Kind.CORRUPTION)
            .setPath("/data/\"a\"/7.sst")
            .build();
    private static final String SERIES =
            "meshkit_disk_problem{kind=\"corruption\",member=\"node-2\",path=\"/data/\\\"a\\\"/7.sst\"}";

    private long nowMs;
    private final MetricRegistry metrics = new MetricRegistry();
    private final DiskProblems problems = new DiskProblems(metrics, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    @Test
    void report_expiresUnlessRepeated() {
        problems.report(CORRUPTION);
        nowMs += DiskProblems.EXPIRY_MS - 1;
        problems.report(CORRUPTION);
        nowMs += DiskProblems.EXPIRY_MS - 1;

        assertThat(problems.current()).containsExactly(CORRUPTION);
        assertThat(PrometheusExporter.render(metrics, Map.of())).contains(SERIES + " 1.0\n");

        nowMs++;

        assertThat(problems.current()).isEmpty();
        assertThat(PrometheusExporter.render(metrics, Map.of())).contains(SERIES + " 0.0\n");
    }

    @Test
    void corruption_hidesOtherKindsUntilCleared() {
        problems.report(CORRUPTION);
        DiskProblem slow = CORRUPTION.toBuilder().setKind(DiskProblem.Kind.SLOW).build();
        problems.report(slow);
        assertThat(problems.current()).containsExactly(CORRUPTION);

        problems.clear("node-2", DiskProblem.Kind.CORRUPTION);

        assertThat(problems.current()).containsExactly(slow);
    }
}
