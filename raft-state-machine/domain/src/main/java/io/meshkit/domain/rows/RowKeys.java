package io.meshkit.domain.rows;

import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Defines the key layout of the store's tables. A key in the records or index table begins with a one-byte tag, and all
 * tags are defined here so that they cannot collide. The comment on each index tag shows the parts of the key that
 * follow the tag.
 *
 * <p>The tags are stored, so changing one changes the storage format.
 */
public final class RowKeys {
    public static final int TAG_BYTES = 1;

    // In the records table, a kind's tag is the number of its field in RegistryRecord. A new kind needs no constant.
    public static final int PEER = RegistryRecord.PEER_FIELD_NUMBER;
    public static final int CLUSTER = RegistryRecord.CLUSTER_FIELD_NUMBER;
    public static final int SHARD = RegistryRecord.SHARD_FIELD_NUMBER;
    public static final int CONFIG = RegistryRecord.CONFIG_FIELD_NUMBER;
    public static final int LEADERSHIP = RegistryRecord.LEADERSHIP_FIELD_NUMBER;
    public static final int ROLE = RegistryRecord.ROLE_FIELD_NUMBER;
    public static final int BINDING = RegistryRecord.BINDING_FIELD_NUMBER;
    public static final int TOKEN = RegistryRecord.TOKEN_FIELD_NUMBER;
    public static final int REVOCATION = RegistryRecord.REVOCATION_FIELD_NUMBER;
    public static final int ISSUING_POLICY = RegistryRecord.ISSUING_POLICY_FIELD_NUMBER;
    public static final int MEMBER = RegistryRecord.MEMBER_FIELD_NUMBER;
    public static final int APPROVAL = RegistryRecord.APPROVAL_FIELD_NUMBER;
    public static final int WORKER = RegistryRecord.WORKER_FIELD_NUMBER;
    public static final int REBALANCE_POLICY = RegistryRecord.REBALANCE_POLICY_FIELD_NUMBER;
    public static final int REBALANCE_PLAN = RegistryRecord.REBALANCE_PLAN_FIELD_NUMBER;
    public static final int REPLICATION = RegistryRecord.REPLICATION_FIELD_NUMBER;

    /** Key: owner's peer id, shard. This and the following tags are those of {@link Tables#INDEX}. */
    public static final int SHARDS_BY_OWNER = 1;
    /** Key: leader's peer id, shard. */
    public static final int SHARDS_BY_LEADER = 2;
    /** Key: cluster id, peer id. */
    public static final int PEERS_BY_CLUSTER = 3;
    /** Key: cluster id, id of a cluster that depends on it. */
    public static final int CLUSTERS_BY_DEPENDENCY = 4;
    /** Key: cluster state, cluster id. */
    public static final int CLUSTERS_BY_STATE = 5;
    /** Key: record kind, record name, revision. */
    public static final int AUDIT_BY_RECORD = 6;
    /** Key: request id, revision. */
    public static final int AUDIT_BY_REQUEST = 7;

    /** Key: cross-region replication sequence number before the change, revision. */
    public static final int AUDIT_BY_SEQUENCE = 8;

    /** Key: peer role, peer id. */
    public static final int PEERS_BY_ROLE = 9;
    /** Key: label key, label value, peer id. */
    public static final int PEERS_BY_LABEL = 10;
    /** Key: time of the last update, peer id. Only for peers that have left. */
    public static final int PEERS_BY_DEPARTURE = 11;
    /** Key: label key, label value, shard. */
    public static final int SHARDS_BY_LABEL = 12;
    /** The active clusters that fail over automatically. */
    public static final int CLUSTERS_MONITORED = 13;
    /** The config documents that have a running release. */
    public static final int CONFIG_RELEASES = 14;

    /** Key: subject type (principal or group), subject, role binding id. */
    public static final int BINDINGS_BY_SUBJECT = 20;
    /** Key: access role, role binding id. */
    public static final int BINDINGS_BY_ROLE = 21;
    /** Key: id of the batch in which the token was issued, token id. */
    public static final int TOKENS_BY_BATCH = 22;
    /** Key: batch id, join token id. */
    public static final int JOIN_TOKENS_BY_BATCH = 23;
    /** Key: expiry time, join token id. */
    public static final int JOIN_TOKENS_BY_EXPIRY = 24;
    /** Key: SPIFFE id, serial number. */
    public static final int CERTIFICATES_BY_SPIFFE = 25;
    /** Key: expiry time, serial number. */
    public static final int CERTIFICATES_BY_EXPIRY = 26;
    /** Key: batch id, serial number. */
    public static final int CERTIFICATES_BY_BATCH = 27;
    /** Key: expiry time, revocation id. */
    public static final int REVOCATIONS_BY_EXPIRY = 28;

    /** Key: requester, approval id. */
    public static final int APPROVALS_BY_REQUESTER = 41;
    /** Key: expiry time, approval id. */
    public static final int APPROVALS_BY_EXPIRY = 42;

    /** Key: id of the peer whose worker holds the shard, shard. */
    public static final int SHARDS_BY_HOLDER = 50;

    private RowKeys() {}

    /** Returns the key prefix of an index's rows that refer to the record with this id, such as a cluster's peers. */
    public static byte[] referencesPrefix(int index, String id) {
        return new KeyWriter().tag(index).text(id).toBytes();
    }

    /** Returns the key of a revision's entry in the journal, the table that holds the audit history. */
    public static byte[] journal(long revision) {
        return new KeyWriter().number(revision).toBytes();
    }

    public static byte[] auditByRecordPrefix(String kind, String name) {
        return new KeyWriter().tag(AUDIT_BY_RECORD).text(kind).text(name).toBytes();
    }

    /** Returns the key prefix of the index rows of all records of the kind; the name and the revision follow. */
    public static byte[] auditByKindPrefix(String kind) {
        return new KeyWriter().tag(AUDIT_BY_RECORD).text(kind).toBytes();
    }

    public static byte[] auditByRequestPrefix(String requestId) {
        return new KeyWriter().tag(AUDIT_BY_REQUEST).text(requestId).toBytes();
    }

    /** Returns the index key prefix of the change that follows the given replication sequence number. */
    public static byte[] auditBySequencePrefix(long sequence) {
        return new KeyWriter().tag(AUDIT_BY_SEQUENCE).number(sequence).toBytes();
    }

    /** Returns the keys in {@link Tables#INDEX} that lead to an audit entry. */
    public static List<byte[]> auditIndex(AuditEntry entry) {
        List<byte[]> keys = new ArrayList<>(entry.getChangesCount() + 1);
        for (RecordChange change : entry.getChangesList()) {
            keys.add(withRevision(auditByRecordPrefix(change.getKind(), change.getName()), entry.getRevision()));
        }
        keys.add(withRevision(auditByRequestPrefix(entry.getRequestId()), entry.getRevision()));
        if (entry.hasOrigin()) {
            keys.add(withRevision(
                    auditBySequencePrefix(entry.getOrigin().getBefore().getSequence()), entry.getRevision()));
        }
        return keys;
    }

    /** Appends a revision to the prefix. */
    public static byte[] withRevision(byte[] prefix, long revision) {
        byte[] key = Arrays.copyOf(prefix, prefix.length + Long.BYTES);
        ByteBuffer.wrap(key).putLong(prefix.length, revision);
        return key;
    }

    /** Returns the revision at the end of the key. */
    public static long revisionOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    /**
     * Returns the key of a mutation's stored response, which answers retries. The request id comes first, so that ids
     * that begin with their creation time, like the SDK's, are written in key order.
     */
    public static byte[] dedupe(String principal, String requestId) {
        return new KeyWriter().text(requestId).text(principal).toBytes();
    }

    /** Returns a key that sorts after the expiry keys of all stored responses that expire before the given time. */
    public static byte[] dedupeExpiryBound(long expiresAtMs) {
        return new KeyWriter().number(expiresAtMs).toBytes();
    }

    /** Returns the key that indexes a stored response (see {@link #dedupe}) by its expiry time. */
    public static byte[] dedupeExpiry(long expiresAtMs, byte[] rowKey) {
        byte[] bound = dedupeExpiryBound(expiresAtMs);
        byte[] key = Arrays.copyOf(bound, bound.length + rowKey.length);
        System.arraycopy(rowKey, 0, key, bound.length, rowKey.length);
        return key;
    }

    /** Returns the key of the stored response to which an expiry key refers. */
    public static byte[] dedupeRowOf(byte[] expiryKey) {
        return Arrays.copyOfRange(expiryKey, Long.BYTES, expiryKey.length);
    }
}
