package io.omnirelay.cli.ops.plan;

/**
 * What {@code mesh apply} may change, and {@code mesh diff} therefore counts as a change.
 *
 * @param set the name of the set, or "" for a plain apply
 * @param prune whether to remove the records that have left the set's files
 */
public record ApplyOptions(String set, boolean prune) {
    public boolean hasSet() {
        return !set.isEmpty();
    }
}
