package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonPrimitive;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.History;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the history of the standby workload. Exactly one cluster is active at all times. The standby becomes active only
 * after the main cluster's keep-alives have stopped, it stays active, and the failover has one audit entry.
 *
 * <p>Each operation returns a list: {@code clusters-keepalive} the clusters that it kept alive, {@code clusters-read}
 * the active ones, and {@code clusters-audit} the audit entries of failovers.
 */
public final class ClusterFailoverChecker extends Checker {
    private static final String READS = "reads of the active cluster";
    private static final JsonPrimitive MAIN = new JsonPrimitive("main");

    public ClusterFailoverChecker() {
        super("automatic-failover", READS);
    }

    @Override
    protected void check(History history, Findings findings) {
        List<Attempt> attempts = Attempt.fromHistory(history);
        Attempt outage = firstWithoutMain(successful(attempts, "clusters-keepalive"));
        List<Attempt> reads = successful(attempts, "clusters-read");
        Attempt failover = firstWithoutMain(reads);
        if (failover != null && (outage == null || failover.precedes(outage))) {
            findings.violation("a healthy cluster failed over", failover.events(), "its keep-alives had not stopped");
        }
        for (Attempt read : reads) {
            findings.count(READS, 1);
            if (value(read).size() != 1) {
                findings.violation("a failover was not atomic", read.events(), "exactly one cluster must be active");
            } else if (failover != null
                    && failover.precedes(read)
                    && value(read).contains(MAIN)) {
                findings.violation(
                        "a cluster failed back", Attempt.events(failover, read), "only an operator may do that");
            }
        }
        int failoverCount = failover == null ? 0 : 1;
        findings.count("failovers", failoverCount);
        List<Attempt> audits = successful(attempts, "clusters-audit");
        if (audits.isEmpty()) {
            findings.markUnknown("the audit history was not read");
        } else if (value(audits.getLast()).size() == failoverCount) {
            findings.count("audit entries", failoverCount);
        } else {
            findings.violation(
                    "the audit history is wrong",
                    audits.getLast().events(),
                    "failovers that clients saw: " + failoverCount);
        }
    }

    private static List<Attempt> successful(List<Attempt> attempts, String opName) {
        return attempts.stream()
                .filter(attempt -> attempt.isOk() && attempt.opName().equals(opName))
                .toList();
    }

    private static @Nullable Attempt firstWithoutMain(List<Attempt> attempts) {
        return attempts.stream()
                .filter(attempt -> !value(attempt).contains(MAIN))
                .findFirst()
                .orElse(null);
    }

    private static JsonArray value(Attempt attempt) {
        return attempt.operation().value().getAsJsonArray();
    }
}
