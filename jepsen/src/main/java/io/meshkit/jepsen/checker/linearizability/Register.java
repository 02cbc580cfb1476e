package io.meshkit.jepsen.checker.linearizability;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.Operation;
import org.jspecify.annotations.Nullable;

/**
 * The sequential model of a register, for checking linearizability. It holds one JSON value, with JSON null for none,
 * and supports {@code read}, {@code write}, {@code delete} and {@code cas [old, new]} (compare-and-set).
 *
 * <p>A cas succeeds only if the register holds the old value. Deleting an empty register succeeds.
 */
final class Register {
    static final JsonElement INITIAL_STATE = JsonNull.INSTANCE;

    private static final int CAS_VALUES = 2; // The old and the new value.

    private Register() {}

    /** Returns true if {@link #step} supports the operation. */
    static boolean supports(Operation operation) {
        return switch (operation.opName()) {
            case "read", "write", "delete" -> true;
            case "cas" -> operation.value() instanceof JsonArray values && values.size() == CAS_VALUES;
            default -> false;
        };
    }

    /** Returns true if the operation can change the state. If not, it is ignored when its outcome is unknown. */
    static boolean mayChangeState(Operation operation) {
        return !operation.opName().equals("read");
    }

    /** Returns the state after the operation, or null if its recorded outcome is impossible in the given state. */
    static @Nullable JsonElement step(JsonElement state, Operation operation) {
        return switch (operation.opName()) {
            case "read" -> operation.outcome() != EventType.OK || state.equals(operation.value()) ? state : null;
            case "write" -> operation.value();
            case "delete" -> JsonNull.INSTANCE;
            case "cas" -> {
                JsonArray values = operation.value().getAsJsonArray();
                yield state.equals(values.get(0)) ? values.get(1) : null;
            }
            default -> throw new IllegalArgumentException("not an operation of a register: " + operation);
        };
    }
}
