package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.checker.RetryMerger;
import io.meshkit.jepsen.history.History;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the fencing tokens of locks, or the owner epochs of shards, in a fault test's history. Both are numbers that
 * grow with each new holder, and are called tokens here. For each key, a token must never have two holders, tokens must
 * only grow, and a write that carries an old token must be rejected once a newer token has been granted or used.
 */
public final class FencingChecker extends Checker {
    private static final String GRANTS = "grants";

    private final String tokenField;
    private final Set<String> grantOperations;
    private final Set<String> fencedWriteOperations;

    private FencingChecker(
            String name, String tokenField, Set<String> grantOperations, Set<String> fencedWriteOperations) {
        // The verdict is VALID only if at least one grant was checked.
        super(name, GRANTS);
        this.tokenField = tokenField;
        this.grantOperations = grantOperations;
        this.fencedWriteOperations = fencedWriteOperations;
    }

    public static FencingChecker ofLocks() {
        return new FencingChecker("fencing", "token", Set.of("lock-acquire", "lock-renew"), Set.of("lock-write"));
    }

    public static FencingChecker ofShards() {
        return new FencingChecker(
                "one-owner-per-epoch", "epoch", Set.of("shard-assign", "shard-read"), Set.of("shard-write"));
    }

    @Override
    protected void check(History history, Findings findings) {
        // RetryMerger combines all retries of a request into one operation.
        TreeMap<String, List<Attempt>> byKey = Attempt.byKey(RetryMerger.merge(history), Attempt::isOk);
        byKey.values().forEach(attempts -> checkKey(findings, attempts));
    }

    private void checkKey(Findings findings, List<Attempt> attempts) {
        attempts.sort(Comparator.comparingInt(attempt -> attempt.operation().returnPosition()));
        TreeMap<Long, Attempt> holders = new TreeMap<>();
        // The operations that raised the highest known token, by the position of their response in the history.
        TreeMap<Integer, Attempt> newestByReturn = new TreeMap<>();
        for (Attempt attempt : attempts) {
            Long token = tokenOf(attempt);
            if (token == null) {
                continue;
            }
            boolean isGrant = grantOperations.contains(attempt.opName());
            if (!isGrant && !fencedWriteOperations.contains(attempt.opName())) {
                continue;
            }
            Map.Entry<Integer, Attempt> newestBeforeCall =
                    newestByReturn.lowerEntry(attempt.operation().callPosition());
            if (isGrant) {
                findings.count(GRANTS, 1);
                checkSingleHolder(findings, attempt, token, holders);
            } else {
                findings.count("protected writes", 1);
            }
            if (newestBeforeCall != null && token < requireToken(newestBeforeCall.getValue())) {
                findings.violation(
                        isGrant
                                ? "an older " + tokenField + " was granted after a newer one"
                                : "an old " + tokenField + " was accepted",
                        Attempt.events(newestBeforeCall.getValue(), attempt),
                        tokenField + " " + requireToken(newestBeforeCall.getValue())
                                + " had been returned before the call with " + tokenField + " " + token + " began");
            }
            Map.Entry<Integer, Attempt> newestSoFar = newestByReturn.lastEntry();
            if (newestSoFar == null || token > requireToken(newestSoFar.getValue())) {
                newestByReturn.put(attempt.operation().returnPosition(), attempt);
            }
        }
    }

    private void checkSingleHolder(Findings findings, Attempt attempt, long token, TreeMap<Long, Attempt> holders) {
        Attempt firstGrant = holders.putIfAbsent(token, attempt);
        String holder = holderOf(attempt);
        if (firstGrant != null && !Objects.equals(holderOf(firstGrant), holder)) {
            findings.violation(
                    "one " + tokenField + " has two holders",
                    Attempt.events(firstGrant, attempt),
                    tokenField + " " + token + " belongs to " + holderOf(firstGrant) + " and to " + holder);
        }
    }

    /** Returns the holder that the operation names in its details or value, or else the client that invoked it. */
    static String holderOf(Attempt attempt) {
        String holder = attempt.stringDetail("holder");
        if (holder != null) {
            return holder;
        }
        JsonElement value = attempt.operation().value();
        if (value.isJsonObject()) {
            return JsonFields.text(value.getAsJsonObject(), "owner");
        }
        return JsonFields.isText(value)
                ? value.getAsString()
                : attempt.operation().process();
    }

    private @Nullable Long tokenOf(Attempt attempt) {
        JsonElement value = attempt.operation().value();
        if (value.isJsonObject() && value.getAsJsonObject().has(tokenField)) {
            return JsonFields.number(value.getAsJsonObject(), tokenField);
        }
        return attempt.longDetail(tokenField);
    }

    private long requireToken(Attempt attempt) {
        return Objects.requireNonNull(tokenOf(attempt));
    }
}
