package io.meshkit.raft;

import io.meshkit.domain.Applied;

/**
 * Is notified of applied entries once they are visible in the store; the watch hub uses it.
 *
 * <p>Thread: apply thread. Must be quick and must not throw: apply waits for it.
 */
public interface ApplyListener {
    /** Does nothing. */
    ApplyListener NONE = new ApplyListener() {
        @Override
        public void applied(long index, Applied applied) {}

        @Override
        public void replaced(long index) {}
    };

    /** Calls one of the two others. */
    default void entry(long index, Applied applied) {
        if (applied.replaced()) {
            replaced(index);
        } else {
            applied(index, applied);
        }
    }

    /** The entry at the index has been applied, or a part of it. */
    void applied(long index, Applied applied);

    /** The whole state is another one at the index; what is different was not announced. */
    void replaced(long index);
}
