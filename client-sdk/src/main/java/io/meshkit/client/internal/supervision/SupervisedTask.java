package io.meshkit.client.internal.supervision;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.TaskStatus.State;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of one background task. It is derived from the problems that the task's parts report through their
 * {@link Supervision}s, and this class decides which changes are logged. Thread-safe.
 */
final class SupervisedTask {
    private static final long QUIET_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIET_MAX_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int KINDS_MAX = 100;

    private record Problem(State state, RegistryException error) {}

    /** The time from the first warning about a state until the task has been out of that state for a while. */
    private static final class Incident {
        final Set<String> loggedKinds = new HashSet<>();

        /** Changes whenever a problem begins or ends, which cancels a timer that would end the incident. */
        long generation;

        /** How long the task must work until the incident is over. It grows if problems keep returning. */
        long quietNanos = QUIET_MIN_NANOS;

        long lastEndNanos;
    }

    private final Supervisor supervisor;
    private final TaskStatus.Kind kind;
    private final String name;
    private final String title;
    private final Map<Supervision, Problem> problems = new LinkedHashMap<>();
    private final Map<State, Incident> incidents = new EnumMap<>(State.class);

    /** STARTING, RUNNING, STOPPED or CLOSED. */
    private volatile State phase = State.STARTING;

    private State state = State.STARTING;
    private Instant since = Instant.now();
    private @Nullable RegistryException lastProblem;
    private @Nullable Runnable onClientClose;
    private boolean clientClosed;

    SupervisedTask(Supervisor supervisor, TaskStatus.Kind kind, String name) {
        this.supervisor = supervisor;
        this.kind = kind;
        this.name = name;
        this.title = kind.title(name);
    }

    Supervisor supervisor() {
        return supervisor;
    }

    String title() {
        return title;
    }

    synchronized TaskStatus status() {
        RegistryException current = problemIn(state);
        return new TaskStatus(kind, name, state, since, current == null ? lastProblem : current);
    }

    private @Nullable RegistryException problemIn(State wanted) {
        for (Problem problem : problems.values()) {
            if (problem.state() == wanted) {
                return problem.error();
            }
        }
        return null;
    }

    boolean hasEnded() {
        return phase == State.STOPPED || phase == State.CLOSED;
    }

    private void updateState() {
        State next = phase;
        if (!hasEnded() && !problems.isEmpty()) {
            next = problemIn(State.RETRYING) == null ? State.DEGRADED : State.RETRYING;
        }
        if (next != state) {
            state = next;
            since = Instant.now();
        }
    }

    synchronized void markRunning() {
        if (phase == State.STARTING) {
            phase = State.RUNNING;
            updateState();
        }
    }

    synchronized boolean hasProblem(Supervision part) {
        return problems.containsKey(part);
    }

    /** Sets a part's problem, and logs it unless one of its kind was logged during this incident. */
    void report(Supervision part, State severity, RegistryException error) {
        // A degradation without a cause is about a value that the task cannot use, such as an invalid config version.
        // Such errors share their code, so their messages distinguish them, and each of them is logged.
        boolean isAboutValue = severity == State.DEGRADED && error.getCause() == null;
        String problemKind = isAboutValue ? error.detail().getMessage() : Problems.kindOf(error);
        synchronized (this) {
            if (hasEnded() || part.isClosed()) {
                return;
            }
            Problem previous = problems.put(part, new Problem(severity, error));
            lastProblem = error;
            updateState();
            if (previous != null && previous.state() != severity) {
                endIncidentLater(previous.state());
            }
            Incident incident = incidents.computeIfAbsent(severity, _ -> new Incident());
            incident.generation++;
            if (incident.loggedKinds.isEmpty() && supervisor.nanoTime() - incident.lastEndNanos > 3 * QUIET_MAX_NANOS) {
                incident.quietNanos = QUIET_MIN_NANOS;
            }
            if (incident.loggedKinds.size() == KINDS_MAX) {
                incident.loggedKinds.clear();
            }
            if (!incident.loggedKinds.add(problemKind)) {
                return;
            }
        }
        if (severity == State.RETRYING) {
            warn("has failed and will retry", error, " Meanwhile, " + Problems.consequence(kind) + ".");
        } else {
            warn("is degraded", error);
        }
    }

    void warn(String event, RegistryException error) {
        warn(event, error, "");
    }

    private void warn(String event, RegistryException error, String consequence) {
        Throwable cause = error.getCause();
        boolean hasUsefulTrace = error.code() == ErrorCode.INTERNAL || (cause != null && cause.getCause() != null);
        supervisor
                .log()
                .warn(
                        kind + event + Problems.kindOf(error),
                        "The " + title + " " + event + ": " + error.getMessage() + "." + consequence + " Next step: "
                                + Problems.nextStep(error),
                        hasUsefulTrace ? cause : null);
    }

    /** Removes the part's own problem. */
    synchronized void clear(Supervision part) {
        Problem removed = problems.remove(part);
        if (removed != null) {
            updateState();
            endIncidentLater(removed.state());
        }
    }

    /** Removes the problems of the parts that were closed. */
    synchronized void clearClosedParts() {
        problems.keySet().stream().filter(Supervision::isClosed).toList().forEach(this::clear);
    }

    /** Waits before it logs the recovery, so that a problem that comes and goes does not flood the log. */
    private void endIncidentLater(State severity) {
        Incident incident = incidents.get(severity);
        if (incident == null || problemIn(severity) != null) {
            return;
        }

        long generation = ++incident.generation;
        supervisor.schedule(() -> endIncident(severity, incident, generation), incident.quietNanos);
    }

    private void endIncident(State severity, Incident incident, long generation) {
        synchronized (this) {
            if (incident.generation != generation || hasEnded()) {
                return;
            }
            incident.loggedKinds.clear();
            incident.lastEndNanos = supervisor.nanoTime();
            incident.quietNanos = Math.min(QUIET_MAX_NANOS, 4 * incident.quietNanos);
        }
        String event = severity == State.RETRYING ? "has recovered" : "is no longer degraded";
        supervisor.log().warn(kind + event, "The " + title + " " + event + ".", null);
    }

    /** @param outlook a sentence for the log that says whether the task can restart */
    void stop(RegistryException reason, String outlook) {
        synchronized (this) {
            if (hasEnded()) {
                return;
            }
            lastProblem = reason;
            end(State.STOPPED);
            supervisor.onStopped(this);
        }
        warn("has stopped", reason, " " + outlook);
    }

    synchronized void restart() {
        if (phase == State.STOPPED) {
            phase = State.STARTING;
            updateState();
            supervisor.onRestarted(this);
        }
    }

    synchronized void close() {
        end(State.CLOSED);
        supervisor.onClosed(this);
    }

    private void end(State finalPhase) {
        phase = finalPhase;
        problems.clear();
        incidents.clear();
        updateState();
    }

    void onClientClose(Runnable action) {
        synchronized (this) {
            onClientClose = action;
            if (!clientClosed) {
                return;
            }
        }
        action.run();
    }

    void closeWithClient() {
        Runnable action;
        synchronized (this) {
            clientClosed = true;
            action = onClientClose;
        }
        close();
        if (action != null) {
            action.run();
        }
    }

    boolean isClosed() {
        return phase == State.CLOSED;
    }
}
