package io.omnirelay.cli.ops.imports;

import io.omnirelay.cli.adapters.Owner;
import java.util.Set;

/**
 * What {@code mesh apply} may change, and {@code mesh diff} therefore counts as a change.
 *
 * @param set the name of the set, or "" for a plain apply
 * @param prune whether to remove the records that have left the set's files
 * @param overrides the owners whose values the files replace
 */
public record ApplyOptions(String set, boolean prune, Set<Owner> overrides) {
    public boolean hasSet() {
        return !set.isEmpty();
    }

    /** Returns true if a file's value replaces the stored one in a field of this owner. */
    boolean mayWrite(Owner owner) {
        return switch (owner) {
            case FILE -> true;
            case PROCESS -> overrides.contains(owner);
            case OPERATOR -> !hasSet() || overrides.contains(owner);
            // Overriding a set takes over its records, but never replaces its inventory.
            case SET -> false;
        };
    }
}
