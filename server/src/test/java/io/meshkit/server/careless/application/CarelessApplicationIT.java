package io.meshkit.server.careless.application;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.BackgroundTask;
import io.meshkit.client.BlockingWatch;
import io.meshkit.client.Informer;
import io.meshkit.client.LeaseHandle;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.client.TransportMode;
import io.meshkit.client.Watch;
import io.meshkit.server.careless.application.CarelessCode.Mistake;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ListLeadershipsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.PeerStatus;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/**
 * The property: whatever an application's callbacks do, and whether its token is revoked or the registry is down, the
 * rest of the client keeps working. Afterwards each long-running object works again or has said why not, the locks are
 * still held, and closing leaves nothing behind.
 *
 * <p>A round runs one application on one transport, through two steps. In each step every callback makes a mistake,
 * and a fault occurs. In three rounds, each callback makes each mistake. {@code -Dapplication.seed} selects other
 * combinations, and {@code -Dapplication.rounds} makes the run longer.
 */
@Isolated("It looks for the SDK's threads and log messages in the whole JVM.")
class CarelessApplicationIT {
    private static final long SEED = Long.getLong("application.seed", 1);
    private static final int ROUNDS = Integer.getInteger("application.rounds", 3);

    /** The classes that the API allows to stop: a watch that is refused, and a lease that was not renewed in time. */
    private static final Map<Class<?>, ErrorCode> DOCUMENTED_ENDS = Map.of(
            Watch.class, ErrorCode.UNAUTHENTICATED,
            BlockingWatch.class, ErrorCode.UNAUTHENTICATED,
            LeaseHandle.class, ErrorCode.LEASE_EXPIRED);

    private enum Fault {
        NONE,
        REVOKED_TOKEN,
        OUTAGE
    }

    private enum CallbackExecutor {
        DEFAULT,
        SAME_THREAD,
        ONE_THREAD
    }

    private enum Ending {
        EACH_ON_AN_INTERRUPTED_THREAD,
        CLIENT_FIRST,
        CLIENT_FROM_A_LEADER_TASK
    }

    @TempDir
    Path directory;

    private final Random random = new Random(SEED);
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> nextMistake = new HashMap<>();
    private Registry registry;
    private Application application;

    /** Objects of the same client whose callbacks make no mistakes. */
    private Informer<ConfigDocument> bystander;

    private ServiceRegistration bystanderRegistration;
    private long bystanderLease;

    @Test
    void everyLongRunningClass_isABackgroundTask_andIsPartOfThisTest() throws Exception {
        List<Class<?>> longRunning = publicClassesOfTheSdk().stream()
                .filter(type ->
                        AutoCloseable.class.isAssignableFrom(type) || BackgroundTask.class.isAssignableFrom(type))
                .filter(type -> type != MeshKitClient.class && type != BackgroundTask.class)
                .toList();

        assertThat(longRunning).allMatch(BackgroundTask.class::isAssignableFrom);
        assertThat(longRunning).containsExactlyInAnyOrderElementsOf(Application.STARTERS.keySet());
    }

    private static List<Class<?>> publicClassesOfTheSdk() throws Exception {
        Path location = Path.of(MeshKitClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        List<Class<?>> classes = new ArrayList<>();
        try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location);
                Stream<Path> files =
                        Files.list((jar == null ? location : jar.getPath("/")).resolve("io/meshkit/client"))) {
            for (String file : files.map(path -> path.getFileName().toString()).toList()) {
                if (file.endsWith(".class")) {
                    classes.add(Class.forName("io.meshkit.client." + file.replace(".class", "")));
                }
            }
        }
        classes.removeIf(type -> !Modifier.isPublic(type.getModifiers()));
        return classes;
    }

    @Test
    void carelessApplication_cannotStopTheClient() throws Exception {
        Set<Thread> threadsBefore = sdkThreads();
        Logger logger = (Logger) LoggerFactory.getLogger(BackgroundTask.class);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        appender.start();
        logger.addAppender(appender);
        try (Registry started = new Registry(directory.resolve("quorum"))) {
            registry = started;
            Supplier<TransportMode> transports =
                    inRandomOrder(TransportMode.AUTO, TransportMode.HTTP2, TransportMode.GRPC);
            Supplier<CallbackExecutor> executors = inRandomOrder(CallbackExecutor.values());
            Supplier<Ending> endings = inRandomOrder(Ending.values());
            Supplier<Fault> secondFaults = inRandomOrder(Fault.NONE, Fault.NONE, Fault.OUTAGE);
            for (int round = 0; round < ROUNDS; round++) {
                List<Fault> faults = new ArrayList<>(List.of(Fault.REVOKED_TOKEN, secondFaults.get()));
                Collections.shuffle(faults, random);
                playRound("app" + round, transports.get(), executors.get(), faults, endings.get());
            }
        } finally {
            logger.detachAppender(appender);
        }
        Await.every(100).untilAsserted(() -> assertThat(sdkThreads()).isSubsetOf(threadsBefore));
    }

    /** Returns each value once in a random order, and then starts again. */
    @SafeVarargs
    private <T> Supplier<T> inRandomOrder(T... values) {
        List<T> all = new ArrayList<>();
        for (T value : values) {
            all.add(value);
        }
        List<T> remaining = new ArrayList<>();
        return () -> {
            if (remaining.isEmpty()) {
                remaining.addAll(all);
            }
            return remaining.remove(random.nextInt(remaining.size()));
        };
    }

    private static Set<Thread> sdkThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(
                        thread -> thread.getName()
                                .matches(
                                        "meshkit-(client-retry|background|callback|watch|certificate)-\\d+|meshkit-leader-app.*"))
                .collect(Collectors.toSet());
    }

    private void playRound(
            String name, TransportMode transport, CallbackExecutor executorKind, List<Fault> faults, Ending ending)
            throws Exception {
        String round = "seed " + SEED + ", " + List.of(name, transport, executorKind, faults, ending);
        long startNanos = System.nanoTime();
        ExecutorService oneThread = Executors.newSingleThreadExecutor();
        application = new Application(
                name,
                registry,
                builder -> switch (executorKind) {
                    case DEFAULT -> builder.transport(transport);
                    case SAME_THREAD -> builder.transport(transport).callbackExecutor(Runnable::run);
                    case ONE_THREAD -> builder.transport(transport).callbackExecutor(oneThread);
                },
                directory);
        try {
            bystander = application.client.informer(application.configRequest()).start();
            bystanderRegistration = application.client.register(application.peer("bystander"), Application.LONG_TTL);
            bystanderLease = application.grantLease("probe");
            awaitEverythingWorks();
            for (Fault fault : faults) {
                playStep(fault, executorKind);
            }
            assertThat(application.code.sitesWithAnotherLoader).isEmpty();
            close(ending);
            awaitNothingIsLeft();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(round + ": " + e.getMessage() + "\n" + application.client.backgroundTasks(), e);
        } finally {
            application.code.behave();
            application.client.close();
            oneThread.shutdown();
        }
        System.out.printf("%6d ms  %s%n", (System.nanoTime() - startNanos) / 1_000_000, round);
    }

    private void playStep(Fault fault, CallbackExecutor executorKind) throws Exception {
        Map<String, Mistake> mistakes = chooseMistakes();
        application.code.misbehave(mistakes);
        awaitBystanders(application.change());
        // On a single thread, a callback that blocks keeps the others from being called.
        if (executorKind != CallbackExecutor.ONE_THREAD) {
            mistakes.forEach(this::awaitMistakeIsReported);
        }
        awaitBystanders(application.change());

        switch (fault) {
            case NONE -> {}
            case REVOKED_TOKEN -> {
                registry.admin.access().revokeToken(application.token.getToken().getId());
                awaitBystanderReports(ErrorCode.UNAUTHENTICATED);
                application.token = registry.issueToken();
            }
            case OUTAGE -> {
                registry.stop();
                awaitBystanderReports(ErrorCode.NO_QUORUM);
                registry.start();
            }
        }
        application.code.behave();
        awaitEverythingWorks();
    }

    private Map<String, Mistake> chooseMistakes() {
        Set<String> sites = new TreeSet<>(application.subjects.keySet());
        sites.addAll(List.of(Application.TOKEN_SUPPLIER, Application.OBSERVER));
        Mistake[] all = Mistake.values();
        Map<String, Mistake> mistakes = new TreeMap<>();
        for (String site : sites) {
            mistakes.put(
                    site,
                    all[nextMistake.merge(site, random.nextInt(all.length), (last, unused) -> last + 1) % all.length]);
        }
        return mistakes;
    }

    /** Checks that a watch, a registration and a keep-alive get through. */
    private void awaitBystanders(int change) {
        bystanderRegistration.update(application.peer("bystander"));
        // A lease that seems to be half over is renewed at once.
        Duration half = Application.LONG_TTL.dividedBy(2);
        try (LeaseHandle lease = application
                .client
                .leases()
                .keepAlive(bystanderLease, Application.LONG_TTL, System.nanoTime() - half.toNanos(), reason -> {})) {
            Await.until("a keep-alive gets through", () -> lease.remaining().compareTo(half) > 0);
        }
        Await.until(
                "another informer follows",
                () -> bystander.get(application.name).map(Application::numberIn).equals(Optional.of(change)));
        Await.every(50)
                .alias("another registration is updated")
                .until(() -> application.isRegistered("bystander", change));
    }

    private void awaitMistakeIsReported(String site, Mistake mistake) {
        Subject subject = application.subjects.get(site);
        if (subject == null || subject.callbacks() == Subject.Callbacks.RARE) {
            return;
        }
        Await.until(site + " is called", () -> application.code.hasMisbehaved(site));
        if (mistake.throwsSomething()) {
            Await.until(
                    site + " shows the exception",
                    () -> subject.task().taskStatus().hasProblem());
        }
    }

    private void awaitBystanderReports(ErrorCode code) {
        Await.until("an informer reports " + code, () -> {
            TaskStatus status = bystander.taskStatus();
            return status.state() == State.RETRYING && status.lastProblem().code() == code;
        });
        String title = "informer " + bystander.taskStatus().name();
        Await.until(
                "the log says so",
                () -> warnings.stream().anyMatch(line -> line.contains(title + " has failed and will retry: " + code)));
    }

    private void awaitEverythingWorks() throws Exception {
        int change = application.change();
        awaitBystanders(change);
        for (String site : List.copyOf(application.subjects.keySet())) {
            Await.every(20).alias(site + " works").until(() -> {
                restartAfterDocumentedEnds();
                return application.subjects.get(site).works().test(change);
            });
        }
        Await.every(20).alias("no task is failing").until(() -> {
            restartAfterDocumentedEnds();
            application.client.credential().checkNow();
            return application.client.backgroundTasks().stream()
                    .allMatch(task -> task.state() == State.RUNNING || task.state() == State.DEGRADED);
        });
    }

    private void restartAfterDocumentedEnds() throws Exception {
        for (Map.Entry<Class<?>, ErrorCode> end : DOCUMENTED_ENDS.entrySet()) {
            BackgroundTask task =
                    application.subjects.get(end.getKey().getSimpleName()).task();
            TaskStatus status = task.taskStatus();
            if (status.state() == State.STOPPED) {
                assertThat(status.lastProblem().code()).isEqualTo(end.getValue());
                Await.until(
                        "the end is logged",
                        () -> warnings.stream().anyMatch(line -> line.contains(status.name() + " has stopped")));
                ((AutoCloseable) task).close();
                application.start(end.getKey());
            }
        }
    }

    private void close(Ending ending) throws Exception {
        MeshKitClient client = application.client;
        switch (ending) {
            case EACH_ON_AN_INTERRUPTED_THREAD -> {
                Thread.currentThread().interrupt();
                closeSubjects();
                bystanderRegistration.close();
                assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
                awaitNothingIsHeld();
                client.close();
            }
            case CLIENT_FIRST -> client.close();
            case CLIENT_FROM_A_LEADER_TASK -> {
                CountDownLatch closed = new CountDownLatch(1);
                client.lead(application.name + "-closer", "me", Application.LONG_TTL, term -> {
                    client.close();
                    closed.countDown();
                });
                Await.until("the task has closed the client", () -> closed.getCount() == 0);
            }
        }
        closeSubjects();
    }

    private void closeSubjects() throws Exception {
        for (Subject subject : application.subjects.values()) {
            if (subject.task() instanceof AutoCloseable closeable) {
                closeable.close();
            }
        }
    }

    private void awaitNothingIsLeft() {
        awaitNothingIsHeld();
        Await.every(50).alias("the node has no streams").until(() -> registry.watchers() == 0);
        assertThat(application.client.backgroundTasks()).isEmpty();
        application.subjects.forEach((site, subject) ->
                assertThat(subject.task().taskStatus().state()).as(site).isEqualTo(State.CLOSED));
    }

    /** The leases last longer than this waits, except for the worker's, which would leave its record behind. */
    private void awaitNothingIsHeld() {
        String name = application.name;
        MeshKitClient admin = registry.admin;
        Await.every(50).untilAsserted(() -> {
            assertThat(admin.pages(
                                    LeadershipServiceGrpc.getListLeadershipsMethod(),
                                    ListLeadershipsRequest.getDefaultInstance())
                            .records(Leadership.class))
                    .as("the locks and leaderships")
                    .allMatch(leadership -> leadership.getLeaderId().isEmpty());
            assertThat(admin.peers()
                            .list(ListPeersRequest.newBuilder().setRole(name).build()))
                    .as("the registered peers")
                    .allMatch(peer -> peer.getStatus() == PeerStatus.PEER_STATUS_LEFT);
            assertThat(admin.workers()
                            .list(ListWorkersRequest.newBuilder()
                                    .setNamespace(name)
                                    .build()))
                    .as("the workers")
                    .isEmpty();
        });
    }
}
