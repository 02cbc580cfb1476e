package io.meshkit.client.internal.shards;

/** One shard owner's part in the registration of the peer that it is. Thread-safe. */
public interface PeerHold {
    String peerId();

    /** Runs it when the peer is registered, at once if it is. It must not block. */
    void onceRegistered(Runnable then);

    /** Another process is the peer now. */
    boolean isReplaced();

    /** The registry refuses the peer, or the credential that registers it. */
    boolean isRefused();

    /** The shard owner has ended. Takes the peer's leave if nobody else needs it, which may take a second. */
    void close();
}
