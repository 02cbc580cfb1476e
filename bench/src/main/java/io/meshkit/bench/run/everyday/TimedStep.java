package io.meshkit.bench.run.everyday;

import java.io.IOException;
import java.util.List;

/**
 * One operation to time.
 *
 * @param needs the steps that must have run before; those that have not are run first, without a row in the table
 */
record TimedStep(String name, Action action, List<TimedStep> needs) {
    /** Throws an exception if the operation fails. */
    interface Action {
        Result run(Deployment deployment) throws IOException, InterruptedException;
    }

    TimedStep(String name, Action action) {
        this(name, action, List.of());
    }

    TimedStep after(TimedStep... steps) {
        return new TimedStep(name, action, List.of(steps));
    }
}
