package io.omnirelay.agent.supervise;

import io.omnirelay.agent.process.NativeSignals;
import io.omnirelay.agent.process.Terminal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * While open, catches this process's POSIX signals and passes their names to a consumer. Commands that supervise a
 * child process use it, because a shutdown hook cannot tell which signal arrived.
 */
public final class Signals implements AutoCloseable {
    /** TSTP is caught so that Ctrl-Z cannot suspend the supervisor. */
    private static final List<String> HANDLED_SIGNALS = List.of("TERM", "INT", "HUP", "USR1", "USR2", "WINCH", "TSTP");

    /** Signals that a supervisor catches only to forward them to its child. */
    private static final List<String> FORWARDED_SIGNALS =
            List.of("ALRM", "ABRT", "CONT", "URG", "IO", "PWR", "PROF", "VTALRM", "XCPU");

    private final Map<Signal, SignalHandler> previousHandlers = new HashMap<>();
    private @Nullable NativeSignals nativeSignals;

    public Signals(Consumer<String> consumer) {
        this(HANDLED_SIGNALS, consumer);
    }

    /** Catches all the signals that a supervisor forwards to its child. */
    public static Signals forCommand(Consumer<String> consumer) {
        List<String> names = new ArrayList<>(HANDLED_SIGNALS);
        names.addAll(FORWARDED_SIGNALS);
        if (!Terminal.exists()) {
            // Without a terminal, the kernel does not send these job-control signals, so they come from a user and are
            // meant for the child. Gunicorn, for example, changes its number of workers on them.
            names.addAll(List.of("TTIN", "TTOU"));
        }
        Signals signals = new Signals(names, consumer);
        signals.nativeSignals = new NativeSignals(consumer);
        return signals;
    }

    /** Runs the action for this one signal, and leaves the others as they are. */
    public static Signals only(String name, Runnable action) {
        return new Signals(List.of(name), _ -> action.run());
    }

    private Signals(List<String> names, Consumer<String> consumer) {
        for (String name : names) {
            try {
                Signal signal = new Signal(name);
                previousHandlers.put(signal, Signal.handle(signal, _ -> {
                    if (!name.equals("TSTP")) {
                        consumer.accept(name);
                    }
                }));
            } catch (IllegalArgumentException e) {
                // This system has no such signal, or the JVM uses it itself.
            }
        }
    }

    static boolean isStopSignal(String name) {
        return name.equals("TERM") || name.equals("INT");
    }

    /** Returns the exit code that a shell reports for a process that was terminated by the signal. */
    static int exitCode(String name) {
        return 128 + new Signal(name).getNumber();
    }

    @Override
    public void close() {
        previousHandlers.forEach(Signal::handle);
        if (nativeSignals != null) {
            nativeSignals.close();
        }
    }
}
