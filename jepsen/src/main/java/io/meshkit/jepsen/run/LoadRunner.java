package io.meshkit.jepsen.run;

import com.google.gson.JsonObject;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.TransportMode;
import io.meshkit.jepsen.client.ClientPool;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.client.Outcome;
import io.meshkit.jepsen.client.Transports;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.generator.RatePacer;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.workload.Completion;
import io.meshkit.jepsen.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the client threads of a fault test. Each thread is bound to one node, performs one operation of the workload at
 * a time, and records its invocation and outcome in the history (the log of events that is checked afterwards). As in
 * Jepsen, the history identifies a client by a process number, and a thread takes a new number after an operation with
 * an unknown outcome (INFO). A {@link RatePacer} sets the rate and the end of the load.
 */
final class LoadRunner implements AutoCloseable {
    private static final long INITIAL_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int BACKOFF_DOUBLINGS_MAX = 3;

    private final Workload workload;
    private final HistoryWriter history;
    private final ClientPool pool;
    private final Supplier<List<String>> nodes;
    private final List<Client> clients = new ArrayList<>();
    private final AtomicLong completedCount = new AtomicLong();
    private final AtomicReference<@Nullable Throwable> firstThreadFailure = new AtomicReference<>();

    private final class Client {
        private final int thread;
        private final TransportMode transport;
        private long process;
        private boolean shouldBackOff;
        private int backoffCount;

        Client(int thread, TransportMode transport) {
            this.thread = thread;
            this.transport = transport;
            this.process = thread;
        }

        void work(RatePacer pacer) {
            try {
                while (pacer.await()) {
                    Op op;
                    synchronized (workload) {
                        op = workload.next(thread, process);
                    }
                    perform(op);
                    completedCount.incrementAndGet();
                    if (shouldBackOff) {
                        // A node that is down refuses calls at once. Back off, so as not to fill the history with
                        // failures, and leave the due operations to other nodes' clients.
                        LockSupport.parkNanos(
                                this, INITIAL_BACKOFF_NANOS << Math.min(backoffCount++, BACKOFF_DOUBLINGS_MAX));
                    } else {
                        backoffCount = 0;
                    }
                }
            } catch (RuntimeException | Error e) {
                firstThreadFailure.compareAndSet(null, e);
                pacer.stop();
            }
        }

        /** Returns a client for this thread's node, which may change when the membership does. */
        NodeClient node() {
            List<String> members = nodes.get();
            return pool.clientFor(members.get(thread % members.size()), transport);
        }

        void perform(Op op) {
            NodeClient node = node();
            String processName = Long.toString(process);
            JsonObject details = op.details().deepCopy();
            details.addProperty("node", node.node());
            details.addProperty("transport", node.transport().label());
            // As in Jepsen, "f" is the operation's name, such as read or write.
            history.append(processName, EventType.INVOKE, op.f(), op.key(), op.value(), details);
            Completion completion;
            shouldBackOff = false;
            try {
                completion = workload.execute(op, node);
            } catch (RuntimeException e) {
                JsonObject errorDetails = JsonObjects.of("error", Outcome.errorName(e));
                // Back off only after retryable errors. The others do not mean that the node is unavailable.
                shouldBackOff = !(e instanceof RegistryException registryError)
                        || registryError.code().retryable();
                completion = new Completion(Outcome.classify(e, workload.isReadOnly(op)), op.value(), errorDetails);
            }
            // In a test that mixes workloads, the completion must name the same workload as the invocation.
            if (details.has(Event.WORKLOAD)) {
                completion.details().add(Event.WORKLOAD, details.get(Event.WORKLOAD));
            }
            history.append(processName, completion.type(), op.f(), op.key(), completion.value(), completion.details());
            if (completion.type() == EventType.INFO) {
                process += clients.size(); // The operation may still take effect, so its process must not continue.
            }
        }
    }

    /** @param nodes supplies the current members, to which threads are assigned round-robin */
    LoadRunner(
            Workload workload,
            HistoryWriter history,
            Supplier<ClientContext> context,
            Supplier<List<String>> nodes,
            int threads,
            Transports transports) {
        this.workload = workload;
        this.history = history;
        this.pool = new ClientPool(context);
        this.nodes = nodes;
        int nodeCount = nodes.get().size();
        for (int i = 0; i < threads; i++) {
            clients.add(new Client(i, transports.forClient(i, nodeCount)));
        }
    }

    /** Returns a thread's client, for calls that are not recorded in the history. */
    NodeClient client(int thread) {
        return clients.get(thread).node();
    }

    /** Returns the clients of all threads. */
    List<NodeClient> nodeClients() {
        return clients.stream().map(Client::node).toList();
    }

    long completed() {
        return completedCount.get();
    }

    /**
     * Runs operations until the pacer stops.
     *
     * @throws IllegalStateException if a client thread failed unexpectedly
     */
    void run(RatePacer pacer) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (Client client : clients) {
            threads.add(Thread.ofPlatform().name("client-" + client.thread).start(() -> client.work(pacer)));
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } finally {
            pacer.stop();
            threads.forEach(Thread::interrupt);
        }
        Throwable error = firstThreadFailure.get();
        if (error != null) {
            throw new IllegalStateException("a client failed: " + error, error);
        }
    }

    /** Performs the operations sequentially, each on the next node. */
    void perform(List<Op> ops) {
        for (int i = 0; i < ops.size(); i++) {
            clients.get(i % clients.size()).perform(ops.get(i));
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
