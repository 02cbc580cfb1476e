package io.meshkit.server;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.StartupException;
import io.meshkit.server.api.policy.PolicyValidation;
import io.meshkit.server.node.reload.ConfigCheck;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.node.reload.ValidatedConfig;
import io.meshkit.server.observe.Logging;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ResolvedSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.CompilerPriority;
import io.meshkit.server.runtime.lifecycle.CompositeServerHook;
import io.meshkit.server.runtime.lifecycle.DnsCacheTtl;
import io.meshkit.server.runtime.lifecycle.NativeDirectory;
import io.meshkit.server.runtime.lifecycle.ServerHook;
import io.meshkit.server.runtime.lifecycle.ServiceManager;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The main class of a registry node. It loads the configuration, starts logging, and then starts a {@link RegistryNode}
 * under a {@link NodeSupervisor}. Some flags only validate or print the configuration.
 *
 * <p>On SIGTERM or SIGINT, the node reports itself not ready, transfers the Raft leadership, finishes the calls in
 * flight, and closes its components in reverse order.
 */
public final class RegistryServer {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_CONFIG = 2;

    /** Time allowed, beyond that for calls in flight, to transfer leadership and close the log and the store. */
    private static final long CLOSE_MS = 15_000;

    private RegistryServer() {}

    /** Returns the hooks that report this process's status to a service manager such as systemd, and tune its JVM. */
    static List<ServerHook> hooks() {
        return List.of(ServiceManager.of(System.getenv()), new CompilerPriority());
    }

    public static void main(String[] arguments) {
        // Shorten the JVM's DNS cache time, so that a member's new address is noticed quickly.
        DnsCacheTtl.shorten();
        int status = run(System.getenv(), System.out, System.err, arguments);
        if (status != 0) {
            System.exit(status);
        }
    }

    /** Runs the command line; returns the exit status. After starting a node it returns 0, and the node runs on. */
    static int run(Map<String, String> environment, PrintStream out, PrintStream err, String... arguments) {
        if (Arrays.asList(arguments).contains("--help")) {
            out.print(Options.USAGE);
            return 0;
        }
        try {
            NodeClock clock = NodeClock.system();
            Options options = Options.parse(arguments);
            if (options.validatePolicy()) {
                return PolicyValidation.run(options.sources(environment), options.json(), clock.instant(), out);
            }
            if (options.check()) {
                NativeDirectory.choose(environment);
                ConfigCheck.run(options.sources(environment), clock.instant(), out);
                return 0;
            }
            if (options.printConfig()) {
                ResolvedSettings settings = ConfigCheck.loadSettings(options.sources(environment));
                settings.warnings().forEach(warning -> err.println("warning: " + warning));
                out.print(settings.print());
                return 0;
            }
            NativeDirectory.choose(environment);
            // NativeDirectory.choose has picked a directory from which the native libraries can be loaded.
            return serve(options.sources(environment), clock, err);
        } catch (UnsatisfiedLinkError e) {
            err.println("The node cannot start: " + NativeDirectory.explain(e, environment));
            return EXIT_FAILED;
        } catch (ConfigException e) {
            err.println("The configuration cannot be used:");
            e.problems().forEach(problem -> err.println("  " + problem));
            return EXIT_CONFIG;
        }
    }

    private static int serve(ConfigSources sources, NodeClock clock, PrintStream err) throws ConfigException {
        ServerHook hook = new CompositeServerHook(hooks());
        StartSequence startSequence = new StartSequence(System::nanoTime, hook);
        ValidatedConfig validatedConfig;
        try {
            validatedConfig =
                    startSequence.runStep("configuration", () -> ValidatedConfig.from(sources, clock.instant()));
            startSequence.run(
                    "logging", () -> startLogging(validatedConfig.config().log()));
        } catch (StartupException e) {
            // There is no log yet.
            err.println("The node cannot start: " + e.getMessage());
            return EXIT_FAILED;
        }
        try {
            validatedConfig.values().warnings().forEach(LoggerFactory.getLogger(RegistryServer.class)::warn);
            ReloadableConfig liveConfig = new ReloadableConfig(validatedConfig.config());
            Reloader reloader = new Reloader(sources, validatedConfig.values(), liveConfig, clock);
            NodeSupervisor node = NodeSupervisor.start(
                    liveConfig, reloader, version(), clock, startSequence, hook, FatalHandler.HALT);
            reloader.start();
            closeOnSignal(node, reloader, hook, () -> liveConfig.get().get(LimitsSettings.SHUTDOWN_TIMEOUT_MS));
            return 0;
        } catch (StartupException e) {
            reportStartFailure("The node cannot start: " + e.getMessage(), e.getCause(), startSequence, err);
            return e.exitStatus();
        } catch (RuntimeException e) {
            reportStartFailure("The node cannot start: " + e, e, startSequence, err);
            return EXIT_FAILED;
        }
    }

    private static void startLogging(ServerConfig.Log config) throws StartupException {
        try {
            Logging.start(config);
        } catch (IOException e) {
            throw new StartupException(
                    "log.directory: " + config.directory() + " cannot be written: " + FileErrors.describe(e),
                    "Give this process write access to the directory, or set log.directory to another one.",
                    e);
        }
    }

    private static void reportStartFailure(
            String message, @Nullable Throwable cause, StartSequence startSequence, PrintStream err) {
        String step = startSequence.failure().orElse("the failure occurred after the last startup step");
        LoggerFactory.getLogger(RegistryServer.class).error("{}; {}", message, step, cause);
        err.println(message);
        err.println("  " + step);
    }

    /** Starts a thread that keeps the process alive until the node has been closed after a signal. */
    private static void closeOnSignal(
            NodeSupervisor node, Reloader reloader, ServerHook hook, LongSupplier shutdownTimeoutMs) {
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            haltAfter(shutdownTimeoutMs.getAsLong() + CLOSE_MS);
                            hook.stopping();
                            reloader.close();
                            node.close();
                            Logging.stop();
                            stopped.countDown();
                        },
                        "shutdown"));
        Thread.ofPlatform().name("main-wait").start(() -> {
            try {
                stopped.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Halts the JVM after a delay, in case shutdown hangs. The data on disk is safe at any moment. */
    private static void haltAfter(long ms) {
        Thread.ofPlatform().daemon().name("shutdown-limit").start(() -> {
            try {
                Thread.sleep(ms);
                System.err.println("The node did not stop within " + ms + " ms: halting it");
                Runtime.getRuntime().halt(EXIT_FAILED);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Returns the software version recorded by the build. */
    static String version() {
        try (InputStream in = RegistryServer.class.getResourceAsStream("version.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).trim();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
