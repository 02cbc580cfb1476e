package io.meshkit.raft;

import java.util.Optional;

/**
 * What a member knows about the data directory of another one that has announced its start.
 *
 * @param objection    why it considers the directory an old copy; empty if it does not, and has recorded the start
 * @param acknowledged the last committed entry that it knows the other member to have stored
 * @param lostMajority says which members have lost their data, if the others are no majority; otherwise empty
 */
public record GreetingReply(Optional<String> objection, Acknowledgement acknowledged, Optional<String> lostMajority) {
    public static final GreetingReply NO_OBJECTION =
            new GreetingReply(Optional.empty(), Acknowledgement.NONE, Optional.empty());
}
