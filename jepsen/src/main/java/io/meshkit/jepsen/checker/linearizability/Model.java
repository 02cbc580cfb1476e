package io.meshkit.jepsen.checker.linearizability;

import io.meshkit.jepsen.history.Operation;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of one key when its operations run one at a time.
 *
 * <p>Pure. Thread: any number.
 *
 * @param <S> the states; immutable, with equals and hashCode
 */
public interface Model<S> {
    S initial();

    /** Whether {@link #step} can judge the operation. */
    boolean knows(Operation operation);

    /** Whether the operation can change the state: otherwise it can be ignored if its outcome is unknown. */
    boolean changes(Operation operation);

    /**
     * The state after the operation, which must have given the recorded response, if there is one.
     *
     * @return null if that response or effect is impossible in this state
     */
    @Nullable
    S step(S state, Operation operation);
}
