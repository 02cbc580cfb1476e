package io.meshkit.server.quorum.damage;

import io.meshkit.raft.FatalHandler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Collects what would stop a node. */
final class Reports implements FatalHandler {
    final List<Throwable> causes = new CopyOnWriteArrayList<>();

    @Override
    public void fatal(String message, Throwable cause) {
        causes.add(cause);
    }
}
