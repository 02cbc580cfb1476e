package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.WorkerMutationResponse;
import io.omnirelay.transport.WireForm;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Extracts from a mutation's response the ids of the leases that it granted to the caller. When a retried mutation
 * returns its stored outcome, the server renews these leases, because the caller has not yet received their ids and so
 * cannot have sent keep-alives.
 */
final class GrantedLeases {
    private GrantedLeases() {}

    static boolean mayGrant(Message request) {
        return request instanceof RegisterPeerRequest
                || request instanceof RegisterWorkerRequest
                || request instanceof CampaignRequest
                || request instanceof TransactRequest;
    }

    /**
     * Returns the lease ids.
     *
     * @param response may have fields that are still serialized, which {@link WireForm#whole} parses
     */
    static List<Long> extractIds(Message request, Message response) {
        // The id is 0 if the mutation has only led to a request for approval.
        return ids(request, WireForm.whole(response))
                .filter(id -> id != 0)
                .boxed()
                .toList();
    }

    private static LongStream ids(Message request, Message response) {
        return switch (request) {
            case RegisterPeerRequest peer
            when peer.hasLeaseTtl() ->
                LongStream.of(
                        ((PeerMutationResponse) response).getPeer().getLease().getId());
            case RegisterWorkerRequest worker ->
                LongStream.of(((WorkerMutationResponse) response)
                        .getWorker()
                        .getLease()
                        .getId());
            case CampaignRequest campaign -> LongStream.of(((CampaignResponse) response).getLeaseId());
            case TransactRequest transaction -> ofOperations(transaction, (TransactResponse) response);
            default -> LongStream.empty();
        };
    }

    private static LongStream ofOperations(TransactRequest request, TransactResponse response) {
        return IntStream.range(0, response.getRecordsCount())
                .filter(i -> request.getOperations(i).getRegisterPeer().hasLeaseTtl())
                .mapToLong(i -> response.getRecords(i).getPeer().getLease().getId());
    }
}
