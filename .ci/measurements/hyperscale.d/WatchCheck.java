import com.google.protobuf.Message;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.WatchSignal;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchServiceGrpc;
import io.meshkit.v1.WatchShardsRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Opens as many watches as one node allows, makes changes and undoes them. Each watch must get exactly its initial
 * state and its events, in order and with the revisions that the writer was given.
 *
 * <p>The watches are plain gRPC streams, because the SDK would start a thread for each of them.
 */
final class WatchCheck implements AutoCloseable {
    /** A connection carries at most 256 streams. */
    private static final int WATCHES_PER_CONNECTION = 200;

    private record Event(long revision, WatchEventType type, Change change) {}

    private final Hyperscale steps;
    private final Endpoint node;
    private final ChannelCredentials tls;
    private final Metadata headers = new Metadata();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();

    /** The records of the initial state and then the events, for each watch request. */
    private final Map<Message, List<Object>> expected = new HashMap<>();

    WatchCheck(Hyperscale steps, ClientContext context, String token) throws IOException {
        this.steps = steps;
        this.node = context.endpoints().getFirst();
        this.tls = TlsChannelCredentials.newBuilder().trustManager(context.ca().toFile()).build();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }

    /** @param restart a command that restarts the nodes before the changes are undone */
    void run(List<Change> changes, List<String> restart) throws Exception {
        Mesh mesh = steps.mesh();
        for (int number = 0; number < mesh.watchedOwnerCount(); number++) {
            watchers.add(new Watcher(requestFor(mesh.shard(number))));
            watchers.add(new Watcher(requestFor(mesh.peer(number))));
        }
        watchers.forEach(watcher -> expected.put(watcher.request, new ArrayList<>()));
        Stream.<Message>concat(mesh.peers(), mesh.shards()).forEach(record -> expect(record, record));
        connect(1);
        check(1);
        checkLimit();
        check(apply(changes));

        Hyperscale.require(new ProcessBuilder(restart).inheritIO().start().waitFor() == 0, "the restart failed");
        // The restart has ended the streams, so the node must replay these changes.
        long revision = apply(changes.stream().map(Change::reversed).toList());
        connect(revision);
        check(revision);
    }

    /** Returns the request of the watches that select this record. */
    private static Message requestFor(Message record) {
        return record instanceof Peer peer
                ? WatchPeersRequest.newBuilder().setRole(peer.getRole()).build()
                : WatchShardsRequest.newBuilder().setOwnerNodeId(((Shard) record).getOwnerNodeId()).build();
    }

    /** Starts or resumes the watches, one connection at a time, and waits until they have reached the revision. */
    private void connect(long revision) throws InterruptedException {
        for (var group : watchers.stream().gather(Gatherers.windowFixed(WATCHES_PER_CONNECTION)).toList()) {
            channels.add(Grpc.newChannelBuilderForAddress(node.host(), node.grpcPort(), tls)
                    .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .directExecutor()
                    .build());
            group.forEach(watcher -> watcher.start(channels.getLast()));
            for (Watcher watcher : group) {
                watcher.await(revision);
            }
        }
    }

    private void checkLimit() throws InterruptedException {
        Duration timeout = steps.client().settings().deadline();
        long open = steps.client().quorum().capacity(node.node(), timeout).getWatches();
        Hyperscale.require(open == watchers.size(), "the node reports " + open + " watches");
        WatchSettings settings = WatchSettings.DEFAULT.withNode(node.node());
        try (var extra = steps.client().blockingWatch(watchers.getFirst().request, settings)) {
            WatchSignal signal = extra.next(timeout);
            if (!(signal instanceof WatchSignal.Disconnected(var cause))) {
                throw new AssertionError("a watch beyond the limit got " + signal);
            }
            Hyperscale.requireRefusal(cause, ErrorCode.OVERLOADED, "watch.watchers-max");
        }
    }

    /** Makes the changes, notes the events that they must cause, and returns the last revision. */
    private long apply(List<Change> changes) {
        long revision = 0;
        for (var batch : changes.stream().gather(Gatherers.windowFixed(Hyperscale.OPERATIONS_PER_TRANSACTION)).toList()) {
            revision = steps.transact(batch.stream().map(Change::operation).toList());
            for (Change change : batch) {
                if (change.after() == null) {
                    expect(change.before(), new Event(revision, WatchEventType.WATCH_EVENT_TYPE_DELETE, change));
                    continue;
                }
                expect(change.after(), new Event(revision, WatchEventType.WATCH_EVENT_TYPE_PUT, change));
                if (change.before() != null && !requestFor(change.before()).equals(requestFor(change.after()))) {
                    expect(change.before(), new Event(revision, WatchEventType.WATCH_EVENT_TYPE_LEAVE, change));
                }
            }
        }
        return revision;
    }

    private void expect(Message record, Object item) {
        List<Object> items = expected.get(requestFor(record));
        if (items != null) {
            items.add(item);
        }
    }

    private void check(long revision) throws InterruptedException {
        long items = 0;
        for (Watcher watcher : watchers) {
            List<Object> received = watcher.takeUntil(revision);
            Hyperscale.requireEqual("watch of " + watcher.request, expected.get(watcher.request).stream(), received.stream());
            items += received.size();
        }
        expected.values().forEach(List::clear);
        System.out.printf(
                "%tT %,d watches received the expected %,d records or events%n",
                System.currentTimeMillis(), watchers.size(), items);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private static final class Watcher implements StreamObserver<WatchResponse> {
        final Message request;
        private final List<Object> received = new ArrayList<>();
        private String resumeToken = "";
        private long reachedRevision;
        private Throwable failure;

        Watcher(Message request) {
            this.request = request;
        }

        synchronized void start(ManagedChannel channel) {
            failure = null;
            WatchOptions options = WatchOptions.newBuilder().setResumeToken(resumeToken).build();
            var stub = WatchServiceGrpc.newStub(channel);
            if (request instanceof WatchPeersRequest peers) {
                stub.watchPeers(peers.toBuilder().setWatch(options).build(), this);
            } else {
                stub.watchShards(((WatchShardsRequest) request).toBuilder().setWatch(options).build(), this);
            }
        }

        @Override
        public synchronized void onNext(WatchResponse message) {
            message.getState().getRecordsList().forEach(record -> received.add(content(record)));
            for (WatchEvent event : message.getChange().getEventsList()) {
                Change change = new Change(content(event.getPrevious()), content(event.getRecord()));
                received.add(new Event(message.getRevision(), event.getType(), change));
            }
            if (!message.getResumeToken().isEmpty()) {
                resumeToken = message.getResumeToken();
                reachedRevision = message.getRevision();
                notifyAll();
            }
        }

        private static Message content(RegistryRecord record) {
            if (record.hasPeer()) {
                return Mesh.content(record.getPeer());
            }
            return record.hasShard() ? Mesh.content(record.getShard()) : null;
        }

        @Override
        public synchronized void onError(Throwable cause) {
            failure = cause;
            notifyAll();
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the node has ended the stream"));
        }

        /** Waits until an event or a bookmark shows that nothing more will arrive up to the revision. */
        synchronized void await(long revision) throws InterruptedException {
            while (reachedRevision < revision) {
                if (failure != null) {
                    throw new AssertionError("watch of " + request, failure);
                }
                wait();
            }
        }

        synchronized List<Object> takeUntil(long revision) throws InterruptedException {
            await(revision);
            List<Object> taken = List.copyOf(received);
            received.clear();
            return taken;
        }
    }
}
