package io.meshkit.domain.validation;

import io.meshkit.api.internal.RequestLimits;

/**
 * The limits on sizes, counts and durations that the state machine enforces. A constant that ends in MAX is an
 * inclusive upper limit on what its comment names.
 *
 * <p>They are not node configuration, because two replicas with different limits would get different results from the
 * same log. Changing one therefore needs a new log format or a replicated setting. The record exists so that tests can
 * reach a limit; production uses {@link #DEFAULTS}, with the peer limit that is stored in the state.
 *
 * @param dedupeRetentionMs how long a mutation's outcome is kept to answer retries
 * @param dedupeSweepPerCommand expired outcomes removed per command, on average; ≥ 2, or they would pile up
 * @param leadershipsMax the number of leader elections (leadership scopes)
 * @param leasesMax the number of leases of all kinds together
 * @param accessRecordsMax the limit for each of roles, bindings, tokens and join tokens
 * @param transactionBytesMax the encoded size of all records of a transaction, before and after together
 */
public record DomainLimits(
        long dedupeRetentionMs,
        int dedupeSweepPerCommand,
        long peersMax,
        long clustersMax,
        long shardsMax,
        long configsMax,
        long leadershipsMax,
        long leasesMax,
        long accessRecordsMax,
        long transactionBytesMax) {
    public static final DomainLimits DEFAULTS =
            new DomainLimits(3_600_000, 4, 100_000, 10_000, 1_000_000, 10_000, 10_000, 200_000, 50_000, 4 << 20);

    /** Bytes of a request id, which has 1–128 characters of one byte each. */
    public static final int REQUEST_ID_MAX = 128;
    /** Characters of a record's id. */
    public static final int ID_MAX = 128;
    /** Bytes of a principal. */
    public static final int PRINCIPAL_BYTES_MAX = 512;

    public static final int REASON_BYTES_MAX = 1024;
    public static final int CHANGE_TICKET_BYTES_MAX = 256;
    public static final int LABELS_MAX = 64;
    public static final int LABEL_BYTES_MAX = 256;
    public static final int ANNOTATIONS_MAX = 64;
    public static final int ANNOTATION_BYTES_MAX = 4096;
    /** Bytes of a short text: role, region, zone, a version. */
    public static final int TEXT_BYTES_MAX = 256;
    /** Elements in a repeated field of a record. */
    public static final int LIST_MAX = 64;

    public static final int PRIORITY_MAX = 1000;
    /** Size of a config document: its text in UTF-8, or a structured document as compact JSON. */
    public static final int CONFIG_BYTES_MAX = 512 << 10;
    /**
     * Encoded size of a structured document. A change carries the old and the new version, and must fit into one watch
     * message.
     */
    public static final int CONFIG_ENCODED_BYTES_MAX = 1_000_000;
    /** Encoded size of a config document below feature level 3. */
    public static final int CONFIG_ENCODED_BYTES_MAX_AT_LEVEL_2 = 256 << 10;
    /** Versions of each config document that are kept, including the current one. */
    public static final int CONFIG_VERSIONS_KEPT = 20;
    /** Nesting depth of objects and arrays, including the document itself. */
    public static final int CONFIG_DEPTH_MAX = 32;

    /**
     * The number of commands between two sweeps, which remove expired outcomes (responses stored for retries). A sweep
     * seeks in all files of a table, which costs as much as several commands.
     */
    public static final int DEDUPE_SWEEP_EVERY = 512;

    private static final long OUTCOME_BYTES_PER_HOUR = 4L << 30;

    public static final int TRANSACTION_OPERATIONS_MAX = 256;

    public static final int SIMULATED_MUTATIONS_MAX = 10_000;

    /** Encoded size of a response (without its record) that is replicated to other regions to answer retries. */
    public static final int REPLICATED_RESPONSE_BYTES_MAX = 64 << 10;

    /** Failover epochs kept in the replication record. A region that is further behind must copy all records. */
    public static final int EPOCHS_KEPT = 100;

    /** Shards in one claim, release or move command; bounds the size of its audit entry. */
    public static final int SHARDS_PER_COMMAND_MAX = 256;
    /** Larger than the limit on claims, so that reports add few log entries. */
    public static final int SHARD_REPORTS_PER_COMMAND_MAX = 2_048;

    public static final long RESTART_WINDOW_MS_MAX = 600_000;

    public static final int REBALANCE_POLICIES_MAX = 10_000;
    /** Moves in one rebalance plan. Each step of a plan rewrites its whole record. */
    public static final int PLAN_MOVES_MAX = 1_000;
    /** Finished plans kept per namespace. */
    public static final int PLANS_KEPT = 20;
    /** Rebalance plans in all namespaces together. */
    public static final int PLANS_MAX = 100_000;
    /** The shortest TTL of a lease: below it, an ordinary pause of a client's JVM would end its lease. */
    public static final long LEASE_TTL_MS_MIN = RequestLimits.LEASE_TTL_MS_MIN;

    public static final long LEASE_TTL_MS_MAX = RequestLimits.LEASE_TTL_MS_MAX;
    /** Candidates that wait in one leader election. */
    public static final int LEADERSHIP_CANDIDATES_MAX = 64;

    /** The size of an election's record with its queue, which every change writes to the journal twice. */
    public static final int LEADERSHIP_BYTES_MAX = 128 << 10;

    /** Lease changes in one command; bounds the size of its audit entry. */
    public static final int LEASE_STEPS_MAX = 128;
    /** Leases that one call can renew or query. */
    public static final int LEASES_PER_CALL_MAX = 1_000;

    /** Members that have ever joined the quorum, because the records of removed ones are kept forever. */
    public static final int MEMBERS_EVER_MAX = 10_000;
    /** Action policies, which require reasons, tickets or approvals. Every change is checked against each. */
    public static final int ACTION_POLICIES_MAX = 256;
    /** The most approvals by others that a policy can require for a mutation. */
    public static final int APPROVALS_REQUIRED_MAX = 5;
    /** Approval requests that are pending, or approved but not used yet. */
    public static final int APPROVALS_MAX = 1_000;
    /** Open approvals of one requester. */
    public static final int APPROVALS_PER_REQUESTER_MAX = 50;
    /** Encoded size of a mutation that can be approved: the approver has to read it. */
    public static final int APPROVAL_MUTATION_BYTES_MAX = 16 << 10;
    /** How long an approval can be given and used, unless a policy sets another time: a day. */
    public static final long APPROVAL_TTL_MS_DEFAULT = 86_400_000;

    public static final long APPROVAL_TTL_MS_MIN = 60_000;
    public static final long APPROVAL_TTL_MS_MAX = 30L * 86_400_000;
    /** Expired approvals removed for each new request for approval: ≥ 2, or they would pile up. */
    public static final int APPROVAL_SWEEP = 4;
    /** Namespaces with their own quota. */
    public static final int QUOTAS_MAX = 10_000;

    public static final int SERVICES_MAX = 10_000;
    public static final int SUBSET_WEIGHT_MAX = 1_000;

    /** Shards that a service can route to. Each becomes an xDS route, and proxies test routes one by one. */
    public static final int ROUTED_SHARDS_MAX = 10_000;
    /** Permissions of one role. */
    public static final int PERMISSIONS_MAX = 32;
    /** Groups of one credential. */
    public static final int GROUPS_MAX = 32;
    /** A token's default lifetime: 30 days. */
    public static final long TOKEN_TTL_MS_DEFAULT = 30L * 86_400_000;

    public static final long TOKEN_TTL_MS_MIN = 1_000;
    public static final long TOKEN_TTL_MS_MAX = 366L * 86_400_000;
    /** Tokens that share a batch id; limits the size of the audit entry that revokes them together. */
    public static final int TOKENS_PER_BATCH_MAX = 500;
    /** How long a join token can be used by default: an hour. */
    public static final long JOIN_TOKEN_TTL_MS_DEFAULT = 3_600_000;

    public static final long JOIN_TOKEN_TTL_MS_MIN = 1_000;
    public static final long JOIN_TOKEN_TTL_MS_MAX = 30L * 86_400_000;
    /** Uses of one join token. */
    public static final int JOIN_TOKEN_USES_MAX = 10_000;
    /** Join tokens that share a batch id; limits the size of the audit entry that revokes them together. */
    public static final int JOIN_TOKENS_PER_BATCH_MAX = 500;
    /** How long a join token's record is kept after it expires, so that its users get a precise error. */
    public static final long JOIN_TOKEN_KEPT_MS = 86_400_000;
    /** Expired records (such as join tokens) removed when one of their kind is created: ≥ 2, or they pile up. */
    public static final int BOOTSTRAP_SWEEP = 4;
    /** Attested facts about a workload that a join token can require. */
    public static final int ATTESTED_FACTS_MAX = 16;
    /** A certificate's default lifetime: a day. */
    public static final long CERTIFICATE_LIFETIME_MS_DEFAULT = 86_400_000;

    public static final long CERTIFICATE_LIFETIME_MS_MIN = 60_000;
    public static final long CERTIFICATE_LIFETIME_MS_MAX = 90L * 86_400_000;
    /** The default lifetime of a quorum member's certificate, which the node renews by itself. */
    public static final long MEMBER_CERTIFICATE_LIFETIME_MS_DEFAULT = CERTIFICATE_LIFETIME_MS_MAX;
    /**
     * The lifetime of a founding member's certificate, and of its renewals. It is long so that a quorum can restart
     * after being off for months, during which nothing renews certificates.
     */
    public static final long FIRST_CERTIFICATE_LIFETIME_MS_MAX = 3_650L * 86_400_000;
    /** Host names and IP addresses of one quorum member. */
    public static final int MEMBER_HOSTS_MAX = 8;
    /** How long a certificate's record is kept after the certificate expires. */
    public static final long CERTIFICATE_KEPT_MS = 3_600_000;
    /** Certificates of one SPIFFE id that are valid at the same time. */
    public static final int CERTIFICATES_PER_IDENTITY_MAX = 16;
    /** The same limit for a member, which gets another long-lived certificate with each rotation of a CA. */
    public static final int CERTIFICATES_PER_MEMBER_MAX = 256;
    /** Host names that a renewal can add to a member's certificate. */
    public static final int MEMBER_ADDED_HOSTS_MAX = 64;
    /** The limit on certificate records is this number times the limit on peers. */
    public static final int CERTIFICATES_PER_PEER = 4;
    /** Issuing policies: every certificate is checked against all of them. */
    public static final int ISSUING_POLICIES_MAX = 100;
    /** Characters of a SPIFFE id. */
    public static final int SPIFFE_ID_MAX = 256;
    /** Tokens whose last use one command can record. */
    public static final int TOKEN_USES_PER_COMMAND_MAX = 500;
    /** Summaries of denied requests in one command; bounds the size of its audit entry. */
    public static final int DENIALS_PER_COMMAND_MAX = 64;
    /** Bytes of the message of a denial. */
    public static final int DENIAL_MESSAGE_BYTES_MAX = 512;

    public static final int PAGE_SIZE_DEFAULT = 100;
    public static final int PAGE_SIZE_MAX = 500;
    /** Encoded size at which a page ends early; a page always holds at least one record. */
    public static final int PAGE_BYTES_MAX = 4 << 20;

    /** Rows of a list that is sorted by fields other than its key: every page reads all of them. */
    public static final int SORTED_ROWS_MAX = 100_000;

    public static final int LABEL_SELECTOR_BYTES_MAX = 4096;

    /** Nodes that a simulation of shard placement can name; if it names none, all active peers take part. */
    public static final int SIMULATION_NODES_MAX = 1000;
    /** Shards of one simulation: the response is a single message. */
    public static final int SIMULATION_SHARDS_MAX = 50_000;
    /** Shards times nodes in one simulation, because a hash is computed for each pair. */
    public static final long SIMULATION_PAIRS_MAX = 200_000_000;
    /** Points of all nodes on the hash ring of one simulation, 64 per unit of weight. */
    public static final int SIMULATION_RING_POINTS_MAX = 1_000_000;

    public DomainLimits {
        require(dedupeRetentionMs > 0, "dedupeRetentionMs");
        require(dedupeSweepPerCommand >= 2, "dedupeSweepPerCommand");
        require(peersMax >= 1, "peersMax");
        require(clustersMax >= 1, "clustersMax");
        require(shardsMax >= 1, "shardsMax");
        require(configsMax >= 1, "configsMax");
        require(leadershipsMax >= 1, "leadershipsMax");
        require(leasesMax >= 1, "leasesMax");
        require(accessRecordsMax >= 1, "accessRecordsMax");
        require(transactionBytesMax >= 1, "transactionBytesMax");
    }

    /** Returns a copy with the given peer limit and twice as many leases; for 0, returns these limits. */
    public DomainLimits withPeersMax(long peers) {
        return peers == 0
                ? this
                : new DomainLimits(
                        dedupeRetentionMs,
                        dedupeSweepPerCommand,
                        peers,
                        clustersMax,
                        shardsMax,
                        configsMax,
                        leadershipsMax,
                        2 * peers,
                        accessRecordsMax,
                        transactionBytesMax);
    }

    /** Returns the bytes of stored outcomes that one principal may have: 4 GiB per hour of retention. */
    public long outcomeBytesMax() {
        return (long) (dedupeRetentionMs / 3_600_000.0 * OUTCOME_BYTES_PER_HOUR);
    }

    private static void require(boolean condition, String name) {
        if (!condition) {
            throw new IllegalArgumentException(name + " is out of range");
        }
    }
}
