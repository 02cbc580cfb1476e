package io.meshkit.raft;

import java.util.Optional;

/**
 * What a member knows about the data directory of another one that has announced its start.
 *
 * @param objection         why it considers the directory an old copy; empty if it does not, and has recorded the start
 * @param acknowledgedIndex the last committed entry that the other member has acknowledged to it; 0 if it knows of none
 */
public record GreetingReply(Optional<String> objection, long acknowledgedIndex) {
    public static final GreetingReply NO_OBJECTION = new GreetingReply(Optional.empty(), 0);
}
