package io.meshkit.server.leader.replication;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.FeatureGatedFields;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.Membership;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.quorum.members.Roster;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.RpcHandlers.Preprocessor;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ExchangeRegionStateRequest;
import io.meshkit.v1.ExchangeRegionStateResponse;
import io.meshkit.v1.GetReplicationStatusRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentResponse;
import io.meshkit.v1.ListRegionsRequest;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.ListSharedCredentialsRequest;
import io.meshkit.v1.ListSharedCredentialsResponse;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.RenewCertificateRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.VerifyReplicationRequest;
import io.meshkit.v1.VerifyReplicationResponse;
import java.util.List;

/**
 * Handles the cross-region replication RPCs that do not go through the Raft log: reporting status, exchanging state
 * with other regions, listing regions and shared credentials, and verifying that regions have the same records. It also
 * adds region information to some mutations before they are proposed. Thread-safe; handlers block.
 *
 * @param barrier makes a read linearizable: {@code confirm} waits until this node has applied all committed entries
 */
public record ReplicationRpcHandlers(
        RegionView regions, Replica replica, ReadBarrier barrier, DiskGate disk, CredentialSource credentials) {

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(GetReplicationStatusRequest.class, (_, _, deadline) -> status(deadline));
        rpcs.on(
                ExchangeRegionStateRequest.class,
                (request, principal, deadline) -> exchange(request.getOwn(), principal, deadline));
        rpcs.on(ListSharedCredentialsRequest.class, this::listCredentials);
        rpcs.on(ListPurgedContentRequest.class, this::listPurgedContent);
        rpcs.on(ListRegionsRequest.class, (_, _, _) -> listRegions());
        rpcs.on(VerifyReplicationRequest.class, (request, _, deadline) -> verify(request, deadline));
    }

    /** Extends the preprocessors of certificates, which must have been added, and of promotions, for several regions. */
    public void extendPreprocessors(RpcHandlers rpcs) {
        rpcs.before(PromoteRegionRequest.class, (request, _) -> withRegionStatuses(request));
        Preprocessor<Message> expandId = rpcs.preprocessorOf(RevokeCertificatesRequest.class);
        // A SPIFFE id that already matches stored certificates is not expanded into this quorum's trust domain.
        rpcs.before(
                RevokeCertificatesRequest.class,
                (request, principal) -> hasCertificates(request.getSpiffeId())
                        ? new PreprocessedRequest(request)
                        : expandId.preprocess(request, principal));
        // A workload gets the other regions' endpoints and CAs, so that it can renew its certificate there.
        for (Class<? extends Message> type : List.of(JoinRequest.class, RenewCertificateRequest.class)) {
            Preprocessor<Message> original = rpcs.preprocessorOf(type);
            rpcs.before(type, (request, principal) -> {
                PreprocessedRequest preprocessed = original.preprocess(request, principal);
                return new PreprocessedRequest(
                        preprocessed.request(),
                        response -> credentials.withRegions(
                                (JoinResponse) preprocessed.completion().apply(response)));
            });
        }
    }

    private PreprocessedRequest withRegionStatuses(PromoteRegionRequest request) {
        List<RegionStatus> statuses = RegionStatuses.refreshed(regions);
        // Never leave the list empty: the state machine treats an empty list as the dry run of an approval request.
        Message withStatuses = request.toBuilder()
                .clearObserved()
                .addAllObserved(statuses.isEmpty() ? List.of(RegionStatus.getDefaultInstance()) : statuses)
                .build();
        // The statuses may have fields of a feature level that this region has not reached.
        return new PreprocessedRequest(FeatureGatedFields.FOR_COMMANDS.stripFieldsAbove(
                regions.localState().getFeatureLevel(), withStatuses));
    }

    /** Returns true if certificates are stored for the SPIFFE id, which may be from another region's trust domain. */
    private boolean hasCertificates(String spiffeId) {
        return replica.read(view -> IndexScans.count(view, CertificateKind.bySpiffePrefix(spiffeId)) > 0);
    }

    private ListSharedCredentialsResponse listCredentials(
            ListSharedCredentialsRequest request, Principal principal, Deadline deadline) {
        if (!regions.isNodeOfAnyRegion(principal)) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "only the nodes of other regions may read shared credentials",
                    "Use omnirelay mesh access tokens list or omnirelay mesh bootstrap certificates instead.");
        }
        barrier.confirm(deadline);
        return credentials.list(request);
    }

    private ListPurgedContentResponse listPurgedContent(
            ListPurgedContentRequest request, Principal principal, Deadline deadline) {
        if (!regions.isNodeOfAnyRegion(principal)
                && principal.grants().checkAccessToAllRecords(RpcRule.READ_HASHES, regions.nowMs()) != null) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "only administrators and the nodes of other regions may read the hashes of purged content",
                    "Use a credential that may call ListCredentialHashes.");
        }
        barrier.confirm(deadline);
        return replica.read(view -> PurgedHashes.list(view, request));
    }

    private GetReplicationStatusResponse status(Deadline deadline) {
        barrier.confirm(deadline);
        List<RegionStatus> result = RegionStatuses.refreshed(regions);
        try (StoreSnapshot view = replica.snapshot()) {
            // "Drift" lists the regions whose cluster record is missing or contradicts their role.
            return GetReplicationStatusResponse.newBuilder()
                    .setOwn(localState(view))
                    .addAllRegions(result)
                    .addAllDrift(RegionStates.findClusterMismatches(view))
                    .build();
        }
    }

    private ExchangeRegionStateResponse exchange(RegionState caller, Principal principal, Deadline deadline) {
        // If the caller is an authenticated node of a known region, adopts the replication state that it reports. A
        // former primary thus learns of a failover even if its own calls cannot reach the new primary.
        if (regions.newestTopology()
                .region(caller.getRegion())
                .filter(region -> RegionView.isNodeOfRegion(region, principal))
                .isPresent()) {
            regions.observe(caller.getReplication());
            regions.link(caller.getRegion()).ifPresent(link -> link.onReported(caller));
        }
        barrier.confirm(deadline);
        try (StoreSnapshot view = replica.snapshot()) {
            // Also returns the revision from which the caller can resume replicating, and how far it lags behind.
            return ExchangeRegionStateResponse.newBuilder()
                    .setState(localState(view))
                    .setFollowFromRevision(RegionStates.resumeRevision(view, caller.getPosition()))
                    .setLag(Times.duration(
                            RegionStates.lagMs(view, caller.getPosition().getSequence(), regions.nowMs())))
                    .build();
        }
    }

    /** Returns this region's state. A low disk is reported as "trouble", a reason not to promote the region. */
    private RegionState localState(StoreView view) {
        RegionState localState = regions.localState(view);
        return disk.isLow()
                ? localState.toBuilder()
                        .setTrouble("the disk of " + replica.self().value() + " in " + localState.getRegion()
                                + " is low on space")
                        .build()
                : localState;
    }

    private ListRegionsResponse listRegions() {
        Topology topology = regions.newestTopology();
        ListRegionsResponse.Builder list = ListRegionsResponse.newBuilder().addAllMembers(members());
        // Epoch 0 means that this quorum is not replicated.
        if (topology.epoch() == 0) {
            return list.build();
        }
        list.setRegion(regions.name())
                .setInvalidated(regions.isInvalidated())
                .setPrimary(topology.primaryAddress())
                .setReplicationId(topology.record().getId());
        topology.record()
                .getRegionsList()
                .forEach(region ->
                        list.addRegionsBuilder().setName(region.getName()).addAllNodes(region.getNodesList()));
        return list.build();
    }

    /** Returns the members' addresses, or none if the membership is changing, or may be stale for lack of a leader. */
    private List<NodeAddress> members() {
        Membership membership = replica.membership();
        return replica.leader().isEmpty() || membership.changing()
                ? List.of()
                : QuorumMembers.clientAddresses(Roster.of(replica).permanentMembers());
    }

    private VerifyReplicationResponse verify(VerifyReplicationRequest request, Deadline deadline) {
        barrier.confirm(deadline);
        if (regions.name().isEmpty()) {
            throw new RegistryException(RegionStates.notReplicated());
        }
        VerifyReplicationResponse.Builder response = VerifyReplicationResponse.newBuilder();
        List<RegionLink> links = request.getRegion().isEmpty()
                ? regions.links()
                : List.of(regions.link(request.getRegion())
                        .orElseThrow(() -> RegistryException.of(
                                ErrorCode.NOT_FOUND,
                                "this region does not replicate with a region named " + request.getRegion(),
                                "Specify a region other than the one that you are connected to. To list"
                                        + " the regions, run: omnirelay mesh replication status")));
        for (RegionLink link : links) {
            try (StoreSnapshot view = replica.snapshot()) {
                response.addComparisons(
                        new RegionComparer(regions.localState(view), view, link, request.getFromKey(), deadline).run());
            }
        }
        return response.build();
    }
}
