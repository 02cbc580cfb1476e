package io.meshkit.server.process;

/** One life of a node that a test has started, as a process or in this JVM. */
public interface TestNode extends AutoCloseable {
    boolean isAlive();

    /** Returns what is known about how the node has fared, for assertions and failure messages. */
    String output();

    @Override
    void close() throws InterruptedException;
}
