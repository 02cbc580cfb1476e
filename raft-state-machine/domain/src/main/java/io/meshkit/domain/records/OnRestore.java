package io.meshkit.domain.records;

import java.util.List;

/**
 * Specifies how restoring a backup into a running registry treats the records of one kind, such as peers.
 *
 * @param clears true if the restore first removes the existing records
 * @param loads true if it loads the backup's records
 * @param indexes the tags (first key bytes) of the secondary indexes that are cleared with the records
 */
public record OnRestore(boolean clears, boolean loads, List<Integer> indexes) {
    /** The existing records stay, and those of the backup are ignored. */
    public static final OnRestore KEEP = new OnRestore(false, false, List.of());

    /**
     * The backup's records are added to the existing ones. This is used for roles and bindings, which are skipped by
     * default if access may have been revoked since the backup, because restoring them would grant it again.
     */
    public static final OnRestore ADD = new OnRestore(false, true, List.of());

    /** The existing records are removed, and running processes create them again. */
    public static final OnRestore CLEAR = new OnRestore(true, false, List.of());

    /** The backup's records replace the existing ones. The arguments must name all of the kind's indexes. */
    public static OnRestore replace(Integer... indexes) {
        return new OnRestore(true, true, List.of(indexes));
    }
}
