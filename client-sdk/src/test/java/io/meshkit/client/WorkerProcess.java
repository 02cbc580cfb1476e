package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.KeptLease;
import io.meshkit.client.internal.shards.OwnerContext;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchShardsRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** One process of an {@link OwnershipWorld}: its shard owner, its connection, and what its handler received. */
final class WorkerProcess implements OwnerContext, ShardHandler, PeerReference {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    final OwnershipWorld world;
    final List<String> reported = new ArrayList<>();
    /** Whatever the handler was ever given. */
    final List<OwnedShard> given = new ArrayList<>();
    /** By shard id: what the handler has not finished. */
    final Map<String, CompletableFuture<Void>> letting = new HashMap<>();

    final List<Message> requests = new ArrayList<>();
    private final String nodeId;
    private final LeaseKeeper keeper;
    private final List<Runnable> missed = new ArrayList<>();
    private ShardWatch watch;
    private boolean paused;
    private boolean dead;
    boolean connected = true;
    boolean answersArrive = true;
    boolean watchesOpen = true;
    boolean releasesAtOnce = true;
    boolean replaced;
    long failovers;
    String refuses = "";
    /** Of each message on its way; at most so many ms. */
    int delayMsMax = 1;

    WorkerProcess(OwnershipWorld world, String nodeId) {
        this.world = world;
        this.nodeId = nodeId;
        this.keeper = new LeaseKeeper(
                (ids, within) -> call(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder().addAllIds(ids).build(),
                        within),
                world::nanoTime,
                world.random::nextDouble,
                new ClientObserver() {});
        tick();
    }

    private void tick() {
        keeper.tick();
        schedule(this::tick, 50 * MS);
    }

    ShardOwner own(ShardOwnerOptions options) {
        Supervision supervision = new Supervisor(
                        this::schedule,
                        Runnable::run,
                        world::nanoTime,
                        WorkerProcess::backoffNanos,
                        (message, cause) -> {})
                .start(TaskStatus.Kind.SHARD_OWNER, ShardRegistry.NAMESPACE);
        ShardOwner owner = new ShardOwner(this, supervision, this, ShardRegistry.NAMESPACE, this, options);
        owner.start();
        return owner;
    }

    /** As by SIGSTOP: nothing runs, and what comes waits. */
    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        List<Runnable> waiting = List.copyOf(missed);
        missed.clear();
        waiting.forEach(this::run);
    }

    /** As by SIGKILL. */
    void kill() {
        dead = true;
        given.clear();
    }

    void run(Runnable task) {
        if (paused) {
            missed.add(task);
        } else if (!dead) {
            task.run();
        }
    }

    void resync() {
        watch.resync(world.registry);
    }

    void refuseWatch(RegistryException why) {
        watch.refuse(why);
    }

    long delayNanos() {
        return world.random.nextLong(delayMsMax * MS);
    }

    @Override
    @SuppressWarnings("unchecked") // The registry answers each request with its method's response.
    public <Q extends Message, R extends Message> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration within) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        requests.add(request);
        schedule(() -> answer.completeExceptionally(noAnswer()), within.toNanos());
        if (connected) {
            boolean arrives = answersArrive;
            // Also while the process is paused, or when it is dead by then.
            world.later(delayNanos(), () -> {
                Runnable outcome;
                try {
                    R response = (R) world.registry.answer(request);
                    outcome = () -> answer.complete(response);
                } catch (RegistryException e) {
                    outcome = () -> answer.completeExceptionally(e);
                }
                if (arrives) {
                    schedule(outcome, delayNanos());
                }
            });
        }
        return answer;
    }

    private static RegistryException noAnswer() {
        return RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "no answer", "");
    }

    @Override
    public boolean schedule(Runnable task, long delayNanos) {
        world.later(delayNanos, () -> run(task));
        return true;
    }

    @Override
    public long nanoTime() {
        return world.nanoTime();
    }

    @Override
    public double random() {
        return world.random.nextDouble();
    }

    private static long backoffNanos(int round) {
        return Math.min(1_000, 20L << Math.min(round, 6)) * MS;
    }

    @Override
    public KeptLease keepAlive(long id, Duration ttl, long sentNanos, LeaseListener listener, Supervision supervision) {
        return keeper.startRenewing(id, ttl, sentNanos, listener, supervision).forWorker();
    }

    @Override
    public long failovers() {
        return failovers;
    }

    @Override
    public Executor callbacks() {
        return Runnable::run;
    }

    @Override
    public Executor background() {
        return Runnable::run;
    }

    @Override
    public ClientObserver observer() {
        return new ClientObserver() {};
    }

    @Override
    public Runnable watchShards(
            WatchShardsRequest request, InformerHandler<Shard> handler, Supervision supervision, Runnable onRefused) {
        watch = new ShardWatch(this, request, handler);
        world.registry.watch(watch);
        if (watchesOpen) {
            resync();
        }
        return watch::close;
    }

    @Override
    public void acquired(OwnedShard shard) {
        if (refuses.equals(shard.id())) {
            reported.add("!" + shard.id());
            throw new IllegalStateException("as the test says");
        }
        reported.add("+" + shard.id());
        given.add(shard);
    }

    @Override
    public CompletionStage<?> released(OwnedShard shard) {
        reported.add("-" + shard.id());
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (releasesAtOnce) {
            done.complete(null);
        } else {
            letting.put(shard.id(), done);
        }
        return done;
    }

    @Override
    public void lost(OwnedShard shard) {
        reported.add("lost " + shard.id());
    }

    @Override
    public String peerId() {
        return nodeId;
    }

    @Override
    public void onceRegistered(Runnable then) {
        then.run();
    }

    @Override
    public boolean isRefused() {
        return false;
    }

    @Override
    public boolean isReplaced() {
        return replaced;
    }

    @Override
    public void close() {
        reported.add("ended");
    }
}
