package io.meshkit.server;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.StartupException;
import io.meshkit.server.api.Contract;
import io.meshkit.server.node.memory.MemoryFiles;
import io.meshkit.server.node.memory.MemoryIdentity;
import io.meshkit.server.node.memory.MemoryNode;
import io.meshkit.server.observe.Logging;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.NativeDirectory;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.memory.MemoryStore;
import io.netty.handler.ssl.OpenSsl;
import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.transport.http3.Http3Listener;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The main class of a single-node, in-memory registry, which the testkit starts as a child process for application tests. Its arguments are a directory for its own files; one
 * for files that later processes of the same user can reuse; and optionally a file that it keeps locked until its JVM
 * has exited. It prints {@code ready}. Then it reads commands from its standard input, one per line, and answers each
 * with one line:
 *
 * <pre>
 *   reset        back to an empty registry
 *   advance MS   advances the clock by MS milliseconds
 *   stop         stops serving, and keeps its state
 *   start        serves again, on the same ports
 * </pre>
 *
 * <p>It ends when its standard input ends, so that it never outlives the process that started it: it removes its files,
 * and prints {@code ended}.
 */
public final class MemoryServer {
    private static final int START_ATTEMPTS = 10;
    private static final long LOG_BYTES_MAX = 16 << 20;

    /** Time advances in steps, and whatever becomes due within a step is processed at its end. */
    private static final long STEP_MS = 1_000;

    private static final long STEPS_MAX = 10_000;

    /** A field, so that the lock is not garbage-collected and thereby released. */
    private static @Nullable FileLock lock;

    private final ServerConfig config;
    private final MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final AdjustableClock clock = new AdjustableClock();
    private final StoreSnapshot emptySnapshot;
    private @Nullable MemoryNode node;

    private MemoryServer(ServerConfig config) throws ConfigException, StartupException {
        this.config = config;
        this.node = startNode();
        this.emptySnapshot = store.snapshot();
    }

    /** Loads slow classes in background threads, because loading them in sequence dominates the start-up time. */
    private static void preloadClasses() {
        List<Runnable> loaders = List.of(OpenSsl::isAvailable, Http3Listener::unavailability, Contract::rules);
        loaders.forEach(
                loader -> Thread.ofPlatform().name("load-ahead").daemon().start(loader));
    }

    private static MemoryServer start(Path directory, Path cache)
            throws ConfigException, StartupException, IOException {
        // Must come first: without configuration, the logger logs everything.
        Logging.start(new ServerConfig.Log("warn", directory.resolve("log"), LOG_BYTES_MAX, 1));
        // Not required for correctness; it only shortens the start.
        preloadClasses();
        MemoryIdentity identity = MemoryIdentity.loadOrCreate(cache);
        for (int attempt = 1; ; attempt++) {
            ServerConfig config = MemoryFiles.write(directory, identity);
            try {
                return new MemoryServer(config);
            } catch (StartupException e) {
                // Another process may have taken a port in the meantime.
                if (attempt == START_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    public static void main(String[] arguments) {
        // Redirect all other output, so that it cannot mix with the replies.
        PrintStream replies = System.out;
        System.setOut(System.err);
        NativeDirectory.choose(System.getenv());
        int status = 0;
        try {
            Path directory = Path.of(arguments[0]);
            if (arguments.length > 2) {
                lock = FileChannel.open(Path.of(arguments[2]), StandardOpenOption.WRITE)
                        .lock();
            }
            MemoryServer server = start(directory, Path.of(arguments[1]));
            replies.println("ready");
            server.execute(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)), replies);
            server.stop();
            // Windows cannot delete the log file while it is open.
            Logging.stop();
            DurableFiles.deleteTree(directory);
            replies.println("ended");
        } catch (ConfigException | StartupException | IOException | RuntimeException e) {
            e.printStackTrace(System.err);
            Logging.stop();
            replies.println("error " + oneLine(e));
            status = 1;
        }
        if (PlatformFiles.isPosix(Path.of(""))) {
            // Closing points standard error to /dev/null. Otherwise, once the tests have exited, SIGPIPE would end the
            // process that this JVM starts to write its AOT cache.
            System.err.close();
        }
        // It is safe to exit at once, because all state is in memory.
        System.exit(status);
    }

    private static String oneLine(Exception e) {
        return String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
    }

    private void execute(BufferedReader commands, PrintStream replies) throws IOException {
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            try {
                execute(command);
                replies.println("ok");
            } catch (ConfigException | StartupException | RuntimeException e) {
                e.printStackTrace(System.err);
                replies.println("error " + oneLine(e));
            }
        }
    }

    private void execute(String command) throws ConfigException, StartupException {
        String[] words = command.split(" ", 2);
        switch (words[0]) {
            case "reset" -> requireRunningNode().reset(emptySnapshot);
            case "advance" -> advance(Long.parseLong(words[1]));
            case "stop" -> stop();
            case "start" -> {
                if (node == null) {
                    node = startNode();
                }
            }
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
    }

    private void stop() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    private MemoryNode requireRunningNode() {
        if (node == null) {
            throw new IllegalStateException("the registry is stopped: start it first");
        }
        return node;
    }

    private MemoryNode startNode() throws ConfigException, StartupException {
        return MemoryNode.start(config, RegistryServer.version(), store, clock);
    }

    private void advance(long ms) {
        MemoryNode runningNode = requireRunningNode();
        long step = Math.max(STEP_MS, ms / STEPS_MAX);
        for (long remainingMs = ms; remainingMs > 0; remainingMs -= step) {
            runningNode.advance(Duration.ofMillis(Math.min(step, remainingMs)));
        }
    }
}
