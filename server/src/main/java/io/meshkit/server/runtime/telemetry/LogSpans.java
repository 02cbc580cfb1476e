package io.meshkit.server.runtime.telemetry;

import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.raft.ApplyListener;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.LogEntry;
import io.opentelemetry.api.trace.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the two tracing spans of a command on the Raft leader: "commit", from its proposal until its entry begins to
 * be applied, and "apply", until the result is in the store. The log holds no trace context, so a command is recognized
 * by its request id.
 *
 * <p>Any thread may call {@link #trace}; the other methods run on the apply thread.
 */
final class LogSpans implements ApplyListener {
    private final Spans spans;
    private final Map<String, PendingCommand> pendingById = new ConcurrentHashMap<>();
    private final List<Span> applySpans = new ArrayList<>();

    private record PendingCommand(Command command, Span parent, Span commit) {}

    LogSpans(Spans spans) {
        this.spans = spans;
    }

    /** Starts the command's "commit" span, calls {@code proposal} to propose it, and returns the future outcome. */
    CompletableFuture<CommandOutcome> trace(
            Span parent, Command command, Supplier<CompletableFuture<CommandOutcome>> proposal) {
        String id = Commands.requestId(command);
        PendingCommand pending = new PendingCommand(
                command, parent, spans.startStep(parent, "commit").setAttribute("meshkit.request_id", id));
        // If two commands in flight share an id, the second gets only a "commit" span, which lasts until its outcome.
        pendingById.putIfAbsent(id, pending);
        try {
            CompletableFuture<CommandOutcome> outcome = proposal.get();
            outcome.whenComplete((result, failure) -> endCommitSpan(id, pending, failure));
            return outcome;
        } catch (RuntimeException e) {
            endCommitSpan(id, pending, e);
            throw e;
        }
    }

    private void endCommitSpan(String id, PendingCommand command, @Nullable Throwable failure) {
        pendingById.remove(id, command);
        Spans.endStep(command.commit(), failure);
    }

    void onApplyStarted(LogEntry entry, LogPosition position) {
        if (pendingById.isEmpty()) {
            return;
        }
        for (Command command : entry.getCommandsList()) {
            String id = Commands.requestId(command);
            PendingCommand pending = pendingById.get(id);
            if (pending != null && pending.command().equals(command) && pendingById.remove(id, pending)) {
                pending.commit().end();
                applySpans.add(spans.startStep(pending.parent(), "apply")
                        .setAttribute("meshkit.term", position.term())
                        .setAttribute("meshkit.log_index", position.index())
                        .setAttribute("meshkit.entry_commands", entry.getCommandsCount()));
            }
        }
    }

    @Override
    public void onApplied(long index, Applied applied) {
        endApply();
    }

    @Override
    public void onStateReplaced(long index) {
        endApply();
    }

    private void endApply() {
        applySpans.forEach(Span::end);
        applySpans.clear();
    }
}
