package io.meshkit.jepsen.sim;

import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuditEntry;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the safety properties of the deterministic cluster simulation as its nodes are elected and apply log entries.
 * Each term has one leader, and a committed entry is never truncated. An entry has the same effect on every node. Each
 * change gets the next revision and an audit entry in the journal, whose hash covers the previous entry's hash. A
 * request takes effect at most once, and the revision acknowledged to a client is the one that its request created. A
 * violation throws {@link BrokenInvariant}.
 */
final class Invariants {
    private record Request(String actor, String id) {}

    /** The effect of a log entry on the first node that applied it. {@code chainAfter} is the journal's last hash. */
    private record Effect(long term, String writesDigest, long revisionAfter, byte[] chainAfter) {}

    private final TreeMap<Long, Integer> leaderByTerm = new TreeMap<>();
    private final TreeMap<Long, Effect> effectByIndex = new TreeMap<>();
    private final Map<Request, Long> revisionByRequest = new HashMap<>();
    private final TreeMap<Long, String> requestIdByRevision = new TreeMap<>();
    final FailoverInvariants failovers = new FailoverInvariants();
    private long checkCount;
    private @Nullable RuntimeException callbackFailure;

    long checkCount() {
        return checkCount;
    }

    /** Runs a future's callback and saves any exception, which the future would swallow, to be rethrown later. */
    void guard(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            if (callbackFailure == null) {
                callbackFailure = e;
            }
        }
    }

    /** Throws the first exception that a guarded callback threw, if any. */
    void rethrowCallbackFailure() {
        if (callbackFailure != null) {
            throw callbackFailure;
        }
    }

    void onElected(SimNode node) {
        failovers.onElected(node);
        checkCount++;
        Integer other = leaderByTerm.putIfAbsent(node.term(), node.id);
        if (other != null && other != node.id) {
            throw new BrokenInvariant("two leaders in term " + node.term() + ": n" + other + " and n" + node.id);
        }
    }

    void beforeTruncate(SimNode node, long index) {
        checkCount++;
        if (index <= node.commitIndex()) {
            throw new BrokenInvariant("n" + node.id + " drops its log from " + index + " on, but has committed up to "
                    + node.commitIndex());
        }
    }

    /** Called when a client is notified that its request created this revision. */
    void onAcknowledged(long revision, String requestId) {
        String other = requestIdByRevision.putIfAbsent(revision, requestId);
        if (other != null && !other.equals(requestId)) {
            throw new BrokenInvariant("revision " + revision + " was acknowledged to " + other + " and " + requestId);
        }
    }

    /** Called after a node has applied an entry. */
    void onApplied(SimNode node, long index, SimEntry entry, SimState.Change change) {
        checkCount++;
        var view = node.state.view();
        Effect effect =
                new Effect(entry.term(), digest(change.batch()), StateMeta.revision(view), StateMeta.chainHash(view));
        Effect firstEffect = effectByIndex.putIfAbsent(index, effect);
        if (firstEffect == null) {
            checkChain(node, index, change, effect);
            change.entries().forEach(audit -> failovers.onRevision(node, entry.term(), audit));
            return;
        }
        if (firstEffect.term != effect.term) {
            throw new BrokenInvariant("index " + index + " was committed in term " + firstEffect.term + ", and on n"
                    + node.id + " in term " + effect.term);
        }
        boolean isSame = firstEffect.writesDigest.equals(effect.writesDigest)
                && firstEffect.revisionAfter == effect.revisionAfter
                && Arrays.equals(firstEffect.chainAfter, effect.chainAfter);
        if (!isSame) {
            throw new BrokenInvariant("n" + node.id + " differs from the others after index " + index + ": revision "
                    + effect.revisionAfter + ", elsewhere " + firstEffect.revisionAfter);
        }
    }

    /** Checks that the entry's revisions continue the journal without gaps, and with valid hashes. */
    private void checkChain(SimNode node, long index, SimState.Change change, Effect effect) {
        var previousEffect = effectByIndex.lowerEntry(index);
        long revision = previousEffect == null ? 0 : previousEffect.getValue().revisionAfter;
        byte[] chain = previousEffect == null ? new byte[StateMeta.HASH_BYTES] : previousEffect.getValue().chainAfter;
        if (index != (previousEffect == null ? 1 : previousEffect.getKey() + 1)) {
            throw new BrokenInvariant("n" + node.id + " applies index " + index + " out of order");
        }
        for (AuditEntry audit : change.entries()) {
            checkCount++;
            revision++;
            if (audit.getRevision() != revision) {
                throw new BrokenInvariant("expected revision " + revision + ", but got " + audit.getRevision());
            }
            if (!Journal.hasValidHash(chain, audit)) {
                throw new BrokenInvariant("the chain of hashes breaks at revision " + revision);
            }
            AuditEntry storedEntry = Journal.get(node.state.view(), revision);
            if (storedEntry == null || !storedEntry.equals(audit)) {
                throw new BrokenInvariant("the journal's entry for revision " + revision
                        + " is missing or differs from the applied change");
            }
            chain = audit.getHash().toByteArray();
            Request request = new Request(audit.getActor(), audit.getRequestId());
            Long other = revisionByRequest.putIfAbsent(request, revision);
            if (other != null) {
                throw new BrokenInvariant(
                        "request " + request.id + " was applied twice, at revisions " + other + " and " + revision);
            }
            // If a client was already given this revision, it must have been for the same request.
            String acknowledgedRequestId = requestIdByRevision.get(revision);
            if (acknowledgedRequestId != null && !acknowledgedRequestId.equals(audit.getRequestId())) {
                throw new BrokenInvariant("revision " + revision + " was acknowledged to " + acknowledgedRequestId
                        + ", but belongs to request " + audit.getRequestId());
            }
        }
        if (effect.revisionAfter != revision || !Arrays.equals(effect.chainAfter, chain)) {
            throw new BrokenInvariant("after index " + index + " the state is at revision " + effect.revisionAfter
                    + ", its journal at " + revision);
        }
    }

    private static String digest(WriteBatch batch) {
        MessageDigest digest = Bytes.sha256();
        for (WriteBatch.Write write : batch.writes()) {
            digest.update(write.table().name().getBytes(java.nio.charset.StandardCharsets.UTF_8));
            switch (write) {
                case WriteBatch.Put put -> {
                    digest.update(put.key());
                    digest.update(put.value());
                }
                case WriteBatch.Delete delete -> digest.update(delete.key());
                case WriteBatch.DeleteRange range -> {
                    digest.update(range.from());
                    digest.update(range.to());
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
