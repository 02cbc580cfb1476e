package io.meshkit.client;

import com.google.protobuf.util.Durations;
import io.meshkit.client.internal.threads.Answer;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResumePeerRequest;
import io.meshkit.v1.UncordonPeerRequest;
import io.meshkit.v1.UnquarantinePeerRequest;
import io.meshkit.v1.UpdatePeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The RPCs for peers. */
public class PeersApi {
    private final MeshKitClient client;

    /** A fake for tests: only what is overridden answers. */
    protected PeersApi() {
        this(Fake.CLIENT);
    }

    PeersApi(MeshKitClient client) {
        this.client = client;
    }

    public Peer get(String id) {
        return Answer.of(getAsync(id));
    }

    public CompletableFuture<Peer> getAsync(String id) {
        return client.ask(
                PeerServiceGrpc.getGetPeerMethod(),
                GetPeerRequest.newBuilder().setId(id).build(),
                GetPeerResponse::getPeer);
    }

    /** All that match, in order of id, fetched page by page. */
    public Stream<Peer> list(ListPeersRequest request) {
        return client.pages(PeerServiceGrpc.getListPeersMethod(), request).records(Peer.class);
    }

    public CompletableFuture<List<Peer>> listAsync(ListPeersRequest request) {
        return client.pages(PeerServiceGrpc.getListPeersMethod(), request).recordsAsync(Peer.class);
    }

    public PeerMutationResponse register(Peer peer, MutationOptions options) {
        return Answer.of(registerAsync(peer, options));
    }

    public CompletableFuture<PeerMutationResponse> registerAsync(Peer peer, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getRegisterPeerMethod(),
                RegisterPeerRequest.newBuilder()
                        .setPeer(peer)
                        .setOptions(options)
                        .build());
    }

    /** Registers the peer with a lease of its own; keep it alive with {@link LeasesApi#keepAlive}. */
    public PeerMutationResponse register(Peer peer, Duration leaseTtl, MutationOptions options) {
        return Answer.of(registerAsync(peer, leaseTtl, options));
    }

    public CompletableFuture<PeerMutationResponse> registerAsync(
            Peer peer, Duration leaseTtl, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getRegisterPeerMethod(),
                RegisterPeerRequest.newBuilder()
                        .setPeer(peer)
                        .setLeaseTtl(Durations.fromMillis(leaseTtl.toMillis()))
                        .setOptions(options)
                        .build());
    }

    /** @param leaseId leave only if this is the peer's lease; 0: in any case */
    public PeerMutationResponse leave(String id, long leaseId, MutationOptions options) {
        return Answer.of(leaveAsync(id, leaseId, options));
    }

    public CompletableFuture<PeerMutationResponse> leaveAsync(String id, long leaseId, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getLeavePeerMethod(),
                LeavePeerRequest.newBuilder()
                        .setId(id)
                        .setLeaseId(leaseId)
                        .setOptions(options)
                        .build());
    }

    /** Gives up after the time. */
    void leave(String id, long leaseId, Duration within) {
        client.call(
                PeerServiceGrpc.getLeavePeerMethod(),
                LeavePeerRequest.newBuilder().setId(id).setLeaseId(leaseId).build(),
                client.settings().withDeadline(within));
    }

    public PeerMutationResponse update(UpdatePeerRequest request) {
        return Answer.of(updateAsync(request));
    }

    public CompletableFuture<PeerMutationResponse> updateAsync(UpdatePeerRequest request) {
        return client.callAsync(PeerServiceGrpc.getUpdatePeerMethod(), request);
    }

    public PeerMutationResponse label(LabelPeerRequest request) {
        return Answer.of(labelAsync(request));
    }

    public CompletableFuture<PeerMutationResponse> labelAsync(LabelPeerRequest request) {
        return client.callAsync(PeerServiceGrpc.getLabelPeerMethod(), request);
    }

    public PeerMutationResponse cordon(String id, MutationOptions options) {
        return Answer.of(cordonAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> cordonAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getCordonPeerMethod(),
                CordonPeerRequest.newBuilder().setId(id).setOptions(options).build());
    }

    public PeerMutationResponse uncordon(String id, MutationOptions options) {
        return Answer.of(uncordonAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> uncordonAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getUncordonPeerMethod(),
                UncordonPeerRequest.newBuilder().setId(id).setOptions(options).build());
    }

    /** Begins a drain. */
    public PeerMutationResponse drain(String id, MutationOptions options) {
        return Answer.of(drainAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> drainAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getDrainPeerMethod(),
                DrainPeerRequest.newBuilder().setId(id).setOptions(options).build());
    }

    /** Reports that a drain has finished. */
    public PeerMutationResponse drained(String id, MutationOptions options) {
        return Answer.of(drainedAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> drainedAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getDrainPeerMethod(),
                DrainPeerRequest.newBuilder()
                        .setId(id)
                        .setComplete(true)
                        .setOptions(options)
                        .build());
    }

    public PeerMutationResponse resume(String id, MutationOptions options) {
        return Answer.of(resumeAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> resumeAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getResumePeerMethod(),
                ResumePeerRequest.newBuilder().setId(id).setOptions(options).build());
    }

    /** Takes the peer out of service until {@link #unquarantine}. */
    public PeerMutationResponse quarantine(String id, MutationOptions options) {
        return Answer.of(quarantineAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> quarantineAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getQuarantinePeerMethod(),
                QuarantinePeerRequest.newBuilder().setId(id).setOptions(options).build());
    }

    public PeerMutationResponse unquarantine(String id, MutationOptions options) {
        return Answer.of(unquarantineAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> unquarantineAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getUnquarantinePeerMethod(),
                UnquarantinePeerRequest.newBuilder()
                        .setId(id)
                        .setOptions(options)
                        .build());
    }

    public PeerMutationResponse deregister(String id, MutationOptions options) {
        return Answer.of(deregisterAsync(id, options));
    }

    public CompletableFuture<PeerMutationResponse> deregisterAsync(String id, MutationOptions options) {
        return client.callAsync(
                PeerServiceGrpc.getDeregisterPeerMethod(),
                DeregisterPeerRequest.newBuilder().setId(id).setOptions(options).build());
    }
}
