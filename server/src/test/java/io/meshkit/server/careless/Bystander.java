package io.meshkit.server.careless;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.Channel;
import io.grpc.stub.AbstractStub;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.WatchConfigRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Another team, whose calls must all succeed. It never repeats a call. */
final class Bystander {
    static final String NAME = "bystander";
    static final String HOST = "127.0.0.2";

    private final Channel channel;
    private final Channel session;
    private final Rest rest;
    private final String token;
    private final long lease;
    private final CampaignResponse lock;
    private int writes;

    Bystander(Channel channel, Channel session, Rest rest, String token) {
        this.channel = channel;
        this.session = session;
        this.rest = rest;
        this.token = token;
        this.lease = as(PeerServiceGrpc.newBlockingStub(channel))
                .registerPeer(RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder()
                                .setId(NAME)
                                .setRole(NAME)
                                .addEndpoints(PeerEndpoint.newBuilder()
                                        .setTransport("http")
                                        .setAddress(HOST + ":80")))
                        .setLeaseTtl(Duration.newBuilder().setSeconds(600))
                        .build())
                .getPeer()
                .getLease()
                .getId();
        this.lock = as(LeadershipServiceGrpc.newBlockingStub(channel))
                .campaign(CampaignRequest.newBuilder()
                        .setScope(NAME)
                        .setCandidateId(NAME)
                        .setTtl(Duration.newBuilder().setSeconds(600))
                        .build());
    }

    private <S extends AbstractStub<S>> S as(S stub) {
        return TestQuorum.as(token, stub).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    /** A keep-alive, a lookup, a write, a read, a watch and a list, over gRPC, a session and REST. */
    synchronized void work() throws IOException, InterruptedException {
        var kept = as(LeaseServiceGrpc.newBlockingStub(session))
                .keepAlive(KeepAliveRequest.newBuilder()
                        .addIds(lease)
                        .addIds(lock.getLeaseId())
                        .build());
        assertThat(kept.getLeases(0).toString()).contains(NAME);
        assertThat(kept.getLeases(1).getFencingToken()).isEqualTo(lock.getFencingToken());
        var resolved = as(DiscoveryServiceGrpc.newBlockingStub(session))
                .resolveService(ResolveServiceRequest.newBuilder().setName(NAME).build());
        assertThat(resolved.getEndpoints(0).getLeftOut()).isEmpty();

        Struct document = Requests.document(
                Value.newBuilder().setStringValue(++writes + "x".repeat(10_000)).build());
        as(ConfigServiceGrpc.newBlockingStub(channel))
                .putConfig(PutConfigRequest.newBuilder()
                        .setName(NAME)
                        .setDocument(document)
                        .build());
        var read = as(ConfigServiceGrpc.newBlockingStub(session))
                .getConfig(GetConfigRequest.newBuilder().setName(NAME).build());
        assertThat(read.getConfig().getDocument()).isEqualTo(document);

        List<WatchResponse> watched = new ArrayList<>();
        as(WatchServiceGrpc.newBlockingStub(channel))
                .watchConfig(WatchConfigRequest.newBuilder()
                        .setName(NAME)
                        .setWatch(WatchOptions.newBuilder().setUntilSynced(true))
                        .build())
                .forEachRemaining(watched::add);
        assertThat(watched.getLast().getSynced().getRecords()).isOne();

        HttpResponse<String> peers = rest.call(token, "GET", "/meshkit/peers?pageSize=2", "");
        assertThat(peers.statusCode()).as(peers.body()).isEqualTo(200);
    }

    long firstRevision() {
        return lock.getResult().getRevision();
    }

    synchronized int writes() {
        return writes;
    }
}
