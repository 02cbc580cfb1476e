package io.meshkit.raft.ratis;

import java.io.IOException;

/** Thrown to reject a Raft log entry that exceeds Ratis's size limit. Appending it would make the leader step down. */
final class EntryTooLargeException extends IOException {
    private static final long serialVersionUID = 1L;

    EntryTooLargeException(int bytes, int bytesMax) {
        super("a log entry of " + bytes + " bytes exceeds the limit of " + bytesMax);
    }
}
