package io.omnirelay.cli.ops.audit;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.PurgedEntry;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.snapshot.AuditChain;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the audit history for {@code mesh audit verify}. The history has one entry per revision, and each entry's
 * hash covers the previous entry's hash. This class recomputes that chain in the client, and compares it with the
 * latest hash that each node reports.
 */
public final class AuditVerification {
    private static final Pattern LINK_PATTERN = Pattern.compile("(\\d{1,16})=([0-9a-fA-F]{64})");

    /** A position in the hash chain: a revision and the hash of its entry. */
    public record Link(long revision, ByteString hash) {

        /**
         * Parses {@code REVISION=HASH}.
         *
         * @throws RegistryException INVALID_REQUEST for any other text
         */
        public static Link parse(String option, String text) {
            Matcher matcher = LINK_PATTERN.matcher(text);
            if (!matcher.matches()) {
                throw OptionValues.invalid(option, text, "REVISION=HASH as printed by an earlier verification");
            }
            return new Link(
                    Long.parseLong(matcher.group(1)),
                    ByteString.copyFrom(HexFormat.of().parseHex(matcher.group(2).toLowerCase(Locale.ROOT))));
        }

        public String hex() {
            return HexFormat.of().formatHex(hash.toByteArray());
        }
    }

    /**
     * The chain hash that a node reports.
     *
     * @param failure why the node did not respond, in which case the hash is empty
     */
    public record NodeHash(
            String node,
            long revision,
            String hash,
            @Nullable RegistryException failure) {}

    /**
     * The result of a successful verification.
     *
     * @param entries the number of entries verified
     * @param from the first revision verified
     * @param end the last position verified
     * @param firstHashTrusted true if the first entry's hash was trusted, because its predecessor has been compacted
     * @param purged the number of entries from which content was purged
     * @param purgedUnchecked how many of those cannot be checked, because a recovery has lost the entry of their purge
     */
    public record VerificationResult(
            long entries,
            long from,
            Link end,
            boolean firstHashTrusted,
            long purged,
            long purgedUnchecked,
            List<NodeHash> nodeHashes) {
        /** Returns true if the verified range includes the revision that the node reported. */
        public boolean wasCompared(NodeHash nodeHash) {
            return nodeHash.failure() == null
                    && nodeHash.revision() >= Math.max(0, from - 1)
                    && nodeHash.revision() <= end.revision();
        }

        public boolean allNodesResponded() {
            return nodeHashes.stream().allMatch(nodeHash -> nodeHash.failure() == null);
        }
    }

    private final Session session;
    private final AuditWalk auditReader;
    private final List<NodeHash> nodeHashes = new ArrayList<>();

    /** For the revision of each purge that is still to come, the hashes that its entry must record. */
    private final TreeMap<Long, List<PurgedEntry>> awaitedPurges = new TreeMap<>();

    private @Nullable Link lastLink;
    private long purged;
    private long entries;

    public AuditVerification(Session session) {
        this.session = session;
        this.auditReader = new AuditWalk(session);
    }

    /**
     * Verifies the chain.
     *
     * @param startAfter the position after which to start, or null for the oldest retained entry
     * @param node the only node to query, or null for all
     * @throws RegistryException CORRUPTION if an entry's or a node's hash does not match
     */
    public VerificationResult run(@Nullable Link startAfter, @Nullable String node) {
        for (Endpoint endpoint : session.client().endpoints()) {
            if (node == null || node.equals(endpoint.node())) {
                nodeHashes.add(fetchNodeHash(endpoint.node()));
            }
        }
        long to = nodeHashes.stream().mapToLong(NodeHash::revision).max().orElse(0);
        throwIfNoNodeResponded();
        CountAuditResponse count = auditReader.count();
        long from = startAfter == null ? AuditWalk.revisionBeforeOldest(count) + 1 : startAfter.revision() + 1;
        if (startAfter != null && startAfter.revision() > to) {
            throw OptionValues.invalid(
                    "--after", startAfter.revision() + "=" + startAfter.hex(), "a revision up to " + to);
        }
        // Before revision 1, the chain has a fixed root hash. If earlier entries were compacted, no hash is known.
        lastLink = startAfter != null ? startAfter : from == 1 ? new Link(0, AuditChain.ROOT) : null;
        boolean firstHashTrusted = lastLink == null;
        if (lastLink != null) {
            compareWithNodes(lastLink);
        }
        auditReader.forEach(from, to, this::verifyEntry);
        // A purge may have happened during the verification.
        while (!awaitedPurges.isEmpty() && awaitedPurges.lastKey() > to) {
            long next = to + 1;
            to = awaitedPurges.lastKey();
            if (to > AuditWalk.newestRevision(auditReader.count())) {
                throw notVouchedFor(
                        awaitedPurges.lastEntry().getValue().getFirst().getRevision(), to);
            }
            auditReader.forEach(next, to, this::verifyEntry);
        }
        long unchecked = awaitedPurges.values().stream().mapToLong(List::size).sum();
        return new VerificationResult(
                entries, from, end(), firstHashTrusted, purged, unchecked, List.copyOf(nodeHashes));
    }

    private void throwIfNoNodeResponded() {
        RegistryException firstFailure = null;
        for (NodeHash nodeHash : nodeHashes) {
            if (nodeHash.failure() == null) {
                return;
            }
            firstFailure = firstFailure == null ? nodeHash.failure() : firstFailure;
        }
        if (firstFailure != null) {
            throw firstFailure;
        }
    }

    private Link end() {
        return lastLink == null ? new Link(0, AuditChain.ROOT) : lastLink;
    }

    private NodeHash fetchNodeHash(String node) {
        try {
            GetStateHashResponse response = session.client()
                    .call(
                            QuorumServiceGrpc.getGetStateHashMethod(),
                            session.withReadOptions(GetStateHashRequest.getDefaultInstance()),
                            session.hashSettings().withNode(node));
            return new NodeHash(node, response.getReadInfo().getRevision(), response.getChainHash(), null);
        } catch (RegistryException e) {
            return new NodeHash(node, 0, "", e);
        }
    }

    /** Checks one entry, and throws on a mismatch. Always returns true, which tells the reader to continue. */
    private boolean verifyEntry(AuditEntry entry) {
        if (entry.getPurgedBy() > 0) {
            awaitPurge(entry);
        } else if (lastLink != null) {
            ByteString computedHash = AuditChain.hash(lastLink.hash(), entry);
            if (!computedHash.equals(entry.getHash())) {
                throw brokenChain(
                        new Link(entry.getRevision(), entry.getHash()), new Link(entry.getRevision(), computedHash));
            }
        }
        for (PurgedEntry awaited :
                Objects.requireNonNullElse(awaitedPurges.remove(entry.getRevision()), List.<PurgedEntry>of())) {
            if (!entry.getPurgedEntriesList().contains(awaited)) {
                throw notVouchedFor(awaited.getRevision(), entry.getRevision());
            }
        }
        Link position = new Link(entry.getRevision(), entry.getHash());
        compareWithNodes(position);
        lastLink = position;
        entries++;
        return true;
    }

    private void awaitPurge(AuditEntry entry) {
        purged++;
        if (entry.getPurgedBy() <= entry.getRevision()) {
            throw notVouchedFor(entry.getRevision(), entry.getPurgedBy());
        }
        if (lastLink != null) {
            awaitedPurges
                    .computeIfAbsent(entry.getPurgedBy(), _ -> new ArrayList<>())
                    .add(PurgedEntry.newBuilder()
                            .setRevision(entry.getRevision())
                            .setHash(AuditChain.hashAfterPurge(lastLink.hash(), entry))
                            .build());
        }
    }

    private static RegistryException notVouchedFor(long revision, long purgeRevision) {
        return RegistryException.of(
                ErrorCode.CORRUPTION,
                "audit entry " + revision + " breaks the hash chain: it differs from what the purge at revision "
                        + purgeRevision + " has recorded",
                "This entry or an earlier one was modified. To compare the nodes, run: omnirelay quorum hash");
    }

    private void compareWithNodes(Link position) {
        for (NodeHash nodeHash : nodeHashes) {
            if (nodeHash.failure() == null
                    && nodeHash.revision() == position.revision()
                    && !nodeHash.hash().equals(position.hex())) {
                throw RegistryException.of(
                        ErrorCode.CORRUPTION,
                        nodeHash.node() + " reports the audit hash " + nodeHash.hash() + " at revision "
                                + position.revision() + ", but the audit entries hash to " + position.hex(),
                        "To compare the nodes, run: omnirelay quorum hash");
            }
        }
    }

    private static RegistryException brokenChain(Link stored, Link computed) {
        return RegistryException.of(
                ErrorCode.CORRUPTION,
                "audit entry " + stored.revision() + " breaks the hash chain: it has the hash " + stored.hex()
                        + ", but its content hashes to " + computed.hex(),
                "Verify with a client of the same version as the nodes, because an older one may not know all fields."
                        + " If that fails too, this entry or an earlier one was modified.");
    }
}
