package io.omnirelay.transport;

import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Runs every task at once, and counts the tasks that were passed to the executors of calls. */
public final class RecordingScheduler implements CallScheduler {
    private final Map<String, Integer> tasks = new ConcurrentHashMap<>();
    private final Executor threads;

    public RecordingScheduler(Executor threads) {
        this.threads = threads;
    }

    /** @param method its name without the service */
    public int tasksOf(String method) {
        return tasks.getOrDefault(method, 0);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    @Override
    public Executor forCall(MethodDescriptor<?, ?> method) {
        return task -> {
            tasks.merge(method.getBareMethodName(), 1, Integer::sum);
            threads.execute(task);
        };
    }
}
