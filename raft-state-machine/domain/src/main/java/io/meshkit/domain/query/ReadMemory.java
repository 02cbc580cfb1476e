package io.meshkit.domain.query;

/**
 * The heap that a read may fill with what it collects from many records. The limit differs between nodes, so commands
 * must not use it.
 */
@FunctionalInterface
public interface ReadMemory {
    ReadMemory UNLIMITED = bytes -> {};

    /**
     * Adds to the estimate of what the read holds, even if that fails. A negative number releases bytes.
     *
     * @throws io.meshkit.api.RegistryException LIMIT_EXCEEDED if the read is too large, or OVERLOADED if other reads
     *     have taken the room
     */
    void hold(long bytes);

    /** Returns the most heap that the characters of these strings take. */
    static long textBytes(String... texts) {
        long chars = 0;
        for (String text : texts) {
            chars += text.length();
        }
        return Character.BYTES * chars;
    }
}
