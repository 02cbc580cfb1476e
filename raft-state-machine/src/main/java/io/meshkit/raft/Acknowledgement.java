package io.meshkit.raft;

/**
 * Evidence that a member had the log on its disk up to a committed entry. No leader truncates committed entries, so a
 * member whose log ends below it has lost data.
 *
 * @param term  of the leader that received or gave the evidence
 * @param index of the committed entry; 0 or less if there is none
 */
public record Acknowledgement(long term, long index) {
    public static final Acknowledgement NONE = new Acknowledgement(0, 0);

    /** The one with the higher index. */
    public Acknowledgement max(Acknowledgement other) {
        return other.index > index ? other : this;
    }
}
