package io.meshkit.server.security.access;

import com.google.protobuf.ByteString;
import io.meshkit.domain.Applied;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.bootstrap.JoinTokenKind;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.replication.RegionRecovery;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * This node's cached view of the replicated access-control records (roles, bindings and tokens). It is used to
 * authenticate callers, to reject unauthorized calls before they reach Raft, and to authorize reads.
 *
 * <p>Cached entries belong to one access revision, the revision of the last change to those records. The apply thread
 * only advances that revision, which invalidates the cache. Until the registry has access records, the static access
 * file is used instead. Thread-safe.
 */
public final class AccessState implements ApplyListener {
    /** The maximum number of cached callers, and of cached tokens. When either is reached, both are cleared. */
    static final int CACHED_MAX = 10_000;

    private static final List<String> KINDS = RecordKinds.ALL.stream()
            .filter(RecordKind::affectsAccess)
            .map(RecordKind::name)
            .toList();

    private final AccessFile accessFile;
    private final Replica replica;
    private final NodeClock clock;
    /** The revision of the newest access change that this node has applied. */
    private final AtomicLong revision = new AtomicLong();

    private volatile Cache cache = new Cache(-1);

    /** Whether this is a recovered region whose access records are still out of date. */
    private volatile boolean isRegionRecovering;

    /** A bearer token's principal and the SHA-256 hash of its text. */
    record Token(String principal, ByteString sha256) {}

    /** The cache for one revision of the access records. */
    private record Cache(
            long revision, ConcurrentHashMap<Caller, Grants> grants, ConcurrentHashMap<String, Token> tokens) {
        Cache(long revision) {
            this(revision, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }

        boolean isFull() {
            return grants.size() >= CACHED_MAX || tokens.size() >= CACHED_MAX;
        }
    }

    /** @param accessFile the principals of the access file, used until there are access records */
    public AccessState(AccessFile accessFile, Replica replica, NodeClock clock) {
        this.accessFile = accessFile;
        this.replica = replica;
        this.clock = clock;
        readState();
    }

    /** Returns the clock by which credentials and bindings expire on this node. */
    public NodeClock clock() {
        return clock;
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (isRegionRecovering && applied.concernsRegions()) {
            readState();
        }
        for (AuditEntry entry : applied.entries()) {
            for (RecordChange change : entry.getChangesList()) {
                if (KINDS.contains(change.getKind())) {
                    advanceRevision(entry.getRevision());
                    break;
                }
            }
        }
    }

    @Override
    public void onStateReplaced(long index) {
        readState();
    }

    private void readState() {
        try (StoreSnapshot view = replica.snapshot()) {
            advanceRevision(StateMeta.accessRevision(view));
            isRegionRecovering = RegionStates.row(view).getRecovering();
        }
    }

    /** Advances the access revision. It never decreases, whichever thread reads the state first. */
    private void advanceRevision(long changeRevision) {
        revision.accumulateAndGet(changeRevision, Math::max);
    }

    /** Returns the revision of the last applied access change, or 0 if there are no access records yet. */
    public long revision() {
        return revision.get();
    }

    /** Returns the caller's permissions according to the local replica. */
    public Grants grants(Caller caller) {
        Cache current = currentCache();
        Grants cachedValue = current.grants().get(caller);
        if (cachedValue != null) {
            return cachedValue;
        }
        return replica.read(view -> grants(view, caller));
    }

    /** Returns the caller's permissions in the given view. */
    public Grants grants(StoreView view, Caller caller) {
        long viewRevision = StateMeta.accessRevision(view);
        Cache current = currentCache();
        Grants cachedValue =
                viewRevision == current.revision() ? current.grants().get(caller) : null;
        if (cachedValue != null) {
            return cachedValue;
        }
        Grants loadedValue = viewRevision == 0
                ? Grants.globalScope(caller, accessFile.scope(caller.principal()))
                : AccessResolver.resolve(view, caller);
        if (viewRevision == current.revision()) {
            current.grants().put(caller, loadedValue);
        }
        return loadedValue;
    }

    boolean isRegionRecovering() {
        return isRegionRecovering;
    }

    /** Returns an error if this region was recovered and cannot serve the call yet, otherwise null. */
    @Nullable
    ErrorDetail checkRegionRecovered(@Nullable Grants grants, RpcRule rule) {
        try (StoreSnapshot view = replica.snapshot()) {
            return RegionRecovery.checkCall(view, grants, rule, clock.millis());
        }
    }

    /** Returns the token with this id, if the local replica has it. */
    Optional<Token> token(String id) {
        Cache current = currentCache();
        Token cachedValue = current.tokens().get(id);
        if (cachedValue != null) {
            return Optional.of(cachedValue);
        }
        try (StoreSnapshot view = replica.snapshot()) {
            long viewRevision = StateMeta.accessRevision(view);
            Optional<Token> loadedValue = viewRevision == 0 ? accessFile.token(id) : token(view, id);
            if (viewRevision == current.revision()) {
                loadedValue.ifPresent(token -> current.tokens().put(id, token));
            }
            return loadedValue;
        }
    }

    /** Returns the hash of a join token's secret. Join tokens are short-lived, so they are not cached. */
    Optional<ByteString> joinSecret(String id) {
        return replica.read(view -> Optional.ofNullable(JoinTokenKind.secretHash(view, id)));
    }

    /** Returns the serial number of the record that covers this certificate in the local replica, if any. */
    public Optional<String> findRecordedSerial(WorkloadCertificate certificate) {
        return replica.read(view -> IssuedCertificates.findRecordedSerial(view, certificate));
    }

    private static Optional<Token> token(StoreView view, String id) {
        AccessToken token = TokenKind.TOKEN.get(view, TokenKind.TOKEN.ref(id));
        ByteString sha256 = TokenKind.secretHash(view, id);
        return token == null || sha256 == null
                ? Optional.empty()
                : Optional.of(new Token(token.getPrincipal(), sha256));
    }

    private Cache currentCache() {
        Cache current = cache;
        long newestRevision = revision.get();
        if (current.revision() != newestRevision || current.isFull()) {
            current = new Cache(newestRevision);
            cache = current;
        }
        return current;
    }
}
