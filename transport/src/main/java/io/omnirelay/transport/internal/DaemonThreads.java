package io.omnirelay.transport.internal;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep an application's JVM from exiting. */
public final class DaemonThreads {
    private DaemonThreads() {}

    public static ThreadFactory named(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }
}
