package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Queries;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.ReadAuthorizer;
import io.meshkit.server.security.admission.MeteredRead;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.transport.WireForm;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Executes every client read; {@link #read} shows its whole way through this node. Thread-safe; blocks. */
public final class Reads {
    private static final Map<String, RpcRule> RULES =
            Contract.rpcs().stream().collect(Collectors.toUnmodifiableMap(Rpc::requestName, Rpc::access));

    private final Replica replica;
    private final ReadLevels levels;
    private final ReadAuthorizer authorizer;
    private final ListCache lists = new ListCache();

    /**
     * Creates the executor of reads.
     *
     * @param authorizer checks each read against the caller's role bindings
     */
    public Reads(Replica replica, ReadBarrier barrier, ReadAuthorizer authorizer) {
        this.replica = replica;
        this.levels = new ReadLevels(replica, barrier);
        this.authorizer = authorizer;
    }

    /** A function that reads from a snapshot which satisfies the requested level. */
    public interface Reader<T> {
        T read(StoreView view, ReadInfo info);
    }

    /**
     * Executes a read RPC on behalf of the current caller, and returns the fully parsed response.
     *
     * @param response the default instance of the response type
     * @throws RegistryException if the call is denied, or the level was not reached
     */
    @SuppressWarnings("unchecked") // An RPC returns its own response type.
    public <R extends Message> R execute(Message request, R response, Deadline deadline) {
        ReadInfoFields fields = ReadInfoFields.of(request.getDescriptorForType(), response.getDescriptorForType());
        // WireForm.whole parses the records that are still serialized.
        return (R) WireForm.whole(read(rule(request), fields, request, Principal.current(), deadline));
    }

    /**
     * Executes a read RPC.
     *
     * @return the response, in which records may still be serialized; see {@link WireForm}
     * @throws RegistryException if the call is denied, or the level was not reached
     */
    Message read(RpcRule rule, ReadInfoFields fields, Message request, Principal caller, Deadline deadline) {
        while (true) {
            long neededRevision;
            // 1. Wait until this node can serve the requested consistency level, and take one snapshot.
            try (ReadLevels.Snapshot snapshot = levels.await(fields.optionsOf(request), deadline)) {
                // 2. Check the caller's permissions and run the query, both on that snapshot, and count the bytes read.
                StoreView view = MeteredRead.of(snapshot.view(), deadline::passed);
                Message response = authorizer.authorizeRead(
                        view,
                        caller,
                        rule,
                        request,
                        fields.record(),
                        visibility -> query(fields, request, view, snapshot.info(), visibility));
                return ExpirySummaries.add(request, response, authorizer::nowMs);
            } catch (RevisionNotAppliedException e) {
                neededRevision = e.revision;
            } catch (MeteredRead.RequeuedException e) {
                neededRevision = 0;
            }
            // 3. Start again if the query needs a later revision, or is so large that it needs a turn in a slower
            // queue.
            Permit.releaseReadTurn();
            Waits.await(replica.awaitRevision(neededRevision, deadline.remainingMs()), deadline);
        }
    }

    /** Returns the access rule of the RPC that takes this request. */
    private static RpcRule rule(Message request) {
        return Objects.requireNonNull(RULES.get(request.getDescriptorForType().getFullName()));
    }

    /**
     * Reads from one snapshot that has reached the requested level.
     *
     * @throws RegistryException from the reader, or if the level was not reached
     */
    public <T> T readAtLevel(ReadOptions options, Deadline deadline, Reader<T> reader) {
        try (ReadLevels.Snapshot snapshot = levels.await(options, deadline)) {
            return reader.read(snapshot.view(), snapshot.info());
        }
    }

    /** Like {@link #readAtLevel}, for a reader that may read much. It may be run again, in a slower queue. */
    public <T> T readMetered(ReadOptions options, Deadline deadline, Reader<T> reader) {
        while (true) {
            try {
                return readAtLevel(
                        options, deadline, (view, info) -> reader.read(MeteredRead.of(view, deadline::passed), info));
            } catch (MeteredRead.RequeuedException e) {
                Permit.releaseReadTurn();
            }
        }
    }

    private Message query(
            ReadInfoFields fields, Message request, StoreView view, ReadInfo info, @Nullable Visibility visibility) {
        QueryResult result;
        try (ReadHeap memory = new ReadHeap()) {
            result = Queries.execute(view, request, lists.with(memory), visibility);
        }
        return switch (result) {
            case QueryResult.Answered answered ->
                fields.addReadInfoAndEtag(
                        answered.partialResponse(),
                        answered.rows(),
                        withRevision(
                                visibility == null
                                        ? info
                                        : info.toBuilder().setLimited(true).build(),
                                answered.revision()));
            case QueryResult.Refused refused -> throw new RegistryException(refused.error());
            case QueryResult.AheadOfStore(long revision) -> throw new RevisionNotAppliedException(revision);
        };
    }

    /** Thrown when the query needs a revision that this node has not applied yet. */
    private static final class RevisionNotAppliedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final long revision;

        RevisionNotAppliedException(long revision) {
            super(null, null, false, false);
            this.revision = revision;
        }
    }

    /**
     * Sets the revision that was read. A later page of a list uses the first page's revision, whose staleness is
     * unknown.
     */
    private static ReadInfo withRevision(ReadInfo info, long revision) {
        return revision == info.getRevision()
                ? info
                : info.toBuilder().setRevision(revision).clearStaleness().build();
    }
}
