package io.meshkit.server.runtime.telemetry;

import io.grpc.Channel;
import io.grpc.Context;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Lets request handling code add spans to the current call's trace without depending on OpenTelemetry. The instance is
 * in the gRPC context. The default methods, which serve untraced calls, only run the work. Thread-safe.
 */
public interface CallTrace {
    Context.Key<CallTrace> KEY = Context.keyWithDefault("trace", new CallTrace() {});

    static CallTrace current() {
        return KEY.get();
    }

    /** Returns the trace id in hex, or an empty string if the call is not traced. */
    default String id() {
        return "";
    }

    /** Runs the work in a child span with that name. */
    default <T> T step(String name, Supplier<T> work) {
        return work.get();
    }

    /** Wraps the channel, so that its calls propagate the trace context to another member. */
    default Channel propagate(Channel channel) {
        return channel;
    }

    /** Runs the proposal, and records spans for the command's commit and apply. */
    default CompletableFuture<CommandOutcome> traceProposal(
            Command command, Supplier<CompletableFuture<CommandOutcome>> proposal) {
        return proposal.get();
    }
}
