package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.ResignResponse;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(120)
class AsyncFormTest {
    @TempDir
    Path directory;

    private FakeNode node;
    private MeshKitClient client;

    @BeforeEach
    void start() {
        node = new FakeNode("node-1", TestTls.create(directory));
        client = node.client();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    /** Whatever a client gives that is named so. */
    static List<Class<?>> facades() {
        List<Class<?>> facades = Arrays.stream(MeshKitClient.class.getMethods())
                .<Class<?>>map(Method::getReturnType)
                .filter(type -> type.getSimpleName().endsWith("Api"))
                .distinct()
                .toList();
        assertThat(facades).hasSizeGreaterThan(10).contains(PeersApi.class);
        return facades;
    }

    @ParameterizedTest
    @MethodSource("facades")
    void everyMethodThatWaits_hasAnAsynchronousForm(Class<?> facade) {
        // The plain methods may be in a generated superclass.
        List<Method> methods = Stream.of(facade, facade.getSuperclass())
                .filter(type -> type != Object.class)
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .toList();
        List<Method> waiting = methods.stream()
                .filter(method -> !method.getName().endsWith("Async"))
                // Begins to keep a lease alive, and returns at once.
                .filter(method -> method.getReturnType() != LeaseHandle.class)
                // Makes no call.
                .filter(method -> method.getReturnType() != ConfigReporter.class)
                .toList();
        assertThat(waiting).isNotEmpty().allSatisfy(method -> {
            Method async = methods.stream()
                    .filter(each -> each.getName().equals(method.getName() + "Async")
                            && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(method + " has no asynchronous form"));
            assertThat(async.getGenericReturnType().getTypeName())
                    .isEqualTo("java.util.concurrent.CompletableFuture<%s>"
                            .formatted(answer(method.getGenericReturnType())
                                    .replace("java.util.stream.Stream", "java.util.List")));
        });
    }

    private static String answer(Type type) {
        return type instanceof ParameterizedType || type instanceof Class<?> plain && !plain.isPrimitive()
                ? type.getTypeName()
                : "no primitive can be in a future: " + type;
    }

    @Test
    void get_doesNotWaitForTheAnswer() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> {
            await(asked);
            return GetPeerResponse.newBuilder()
                    .setPeer(Peer.newBuilder().setId(q.getId()))
                    .build();
        });
        CompletableFuture<Peer> peer = client.peers().getAsync("a");
        assertThat(peer).isNotDone();
        asked.countDown();
        assertThat(peer.get().getId()).isEqualTo("a");
    }

    @Test
    void failure_isTheSameInBothForms() {
        node.on(PeerServiceGrpc.getCordonPeerMethod(), q -> {
            throw RegistryException.of(ErrorCode.NOT_FOUND, "no such peer", "");
        });
        MutationOptions options = MutationOptions.getDefaultInstance();
        assertThatThrownBy(() -> client.peers().cordonAsync("a", options).get())
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
        assertThatThrownBy(() -> client.peers().cordon("a", options))
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
    }

    @Test
    void list_hasTheRecordsOfAllPages() throws Exception {
        node.on(PeerServiceGrpc.getListPeersMethod(), q -> {
            int page = q.getPage().getCursor().isEmpty()
                    ? 0
                    : Integer.parseInt(q.getPage().getCursor());
            return ListPeersResponse.newBuilder()
                    .addPeers(Peer.newBuilder().setId("peer-" + page))
                    .setNextCursor(page == 2 ? "" : String.valueOf(page + 1))
                    .build();
        });
        assertThat(client.peers()
                        .listAsync(
                                ListPeersRequest.newBuilder().setRole("orders").build())
                        .get())
                .extracting(Peer::getId)
                .containsExactly("peer-0", "peer-1", "peer-2");
        assertThat(node.requests())
                .allMatch(q -> ((ListPeersRequest) q).getRole().equals("orders"));
    }

    @Test
    void list_cancelled_asksForNoFurtherPage() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        node.on(PeerServiceGrpc.getListPeersMethod(), q -> {
            asked.countDown();
            await(cancelled);
            return ListPeersResponse.newBuilder().setNextCursor("more").build();
        });
        CompletableFuture<List<Peer>> peers = client.peers().listAsync(ListPeersRequest.getDefaultInstance());
        await(asked);
        peers.cancel(true);
        cancelled.countDown();
        node.on(PeerServiceGrpc.getGetPeerMethod(), q -> GetPeerResponse.getDefaultInstance());
        client.peers().get("after it");
        assertThat(node.requests()).hasSize(2);
    }

    /** Or the client would keep the leadership for ever, and nobody could give it up. */
    @Test
    void campaign_whoseHandleNobodyTakes_isGivenUp() throws Exception {
        BlockingQueue<ResignRequest> resigned = new LinkedBlockingQueue<>();
        node.on(LeadershipServiceGrpc.getResignMethod(), q -> {
            resigned.add(q);
            return ResignResponse.getDefaultInstance();
        });
        CountDownLatch cancelled = new CountDownLatch(1);
        node.on(LeadershipServiceGrpc.getCampaignMethod(), q -> {
            await(cancelled);
            return CampaignResponse.newBuilder().setElected(true).setLeaseId(7).build();
        });
        client.leadership("billing")
                .campaignAsync("me", Duration.ofMinutes(1), why -> {})
                .cancel(true);
        cancelled.countDown();
        assertThat(resigned.poll(60, TimeUnit.SECONDS))
                .isEqualTo(ResignRequest.newBuilder()
                        .setScope("billing")
                        .setCandidateId("me")
                        .setLeaseId(7)
                        .setOptions(MutationOptions.newBuilder()
                                .setRequestId(((ResignRequest) node.requests().get(1))
                                        .getOptions()
                                        .getRequestId()))
                        .build());
    }

    @Test
    void campaign_asksForTheScope() throws Exception {
        node.on(
                LeadershipServiceGrpc.getCampaignMethod(),
                q -> CampaignResponse.newBuilder()
                        .setElected(true)
                        .setFencingToken(5)
                        .setLeaseId(7)
                        .build());
        LeadershipHandle handle = client.leadership("billing")
                .campaignAsync("me", Duration.ofMinutes(1), why -> {})
                .get();
        assertThat(handle.fencingToken()).isEqualTo(5);
        CampaignRequest asked = (CampaignRequest) node.requests().get(0);
        assertThat(Stream.of(asked.getScope(), asked.getCandidateId())).containsExactly("billing", "me");
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
