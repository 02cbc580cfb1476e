package io.meshkit.api;

/** The config document that the leader changes again and again, so that agents need no right to write. */
public final class Canary {
    public static final String NAME = "meshkit-canary";

    private Canary() {}
}
