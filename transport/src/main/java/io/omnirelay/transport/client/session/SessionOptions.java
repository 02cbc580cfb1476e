package io.omnirelay.transport.client.session;

import java.time.Duration;

/**
 * The client's limits for a session, which is a gRPC stream that carries many unary calls batched into frames. The
 * server's own limits also apply.
 *
 * @param callsInFlightMax the maximum number of calls awaiting a response; further ones are queued
 * @param frameCallsMax the maximum number of calls in one frame
 * @param frameBytesMax the maximum total size of the calls in a frame that has more than one
 * @param callBytesMax the maximum request size; larger ones are sent as ordinary calls, so that they delay no others
 * @param answerBytesMax the maximum response size
 * @param idle how long a session may have no calls before it is closed
 * @param eager whether calls wait for the session to open, instead of being sent as ordinary calls meanwhile
 */
public record SessionOptions(
        int callsInFlightMax,
        int frameCallsMax,
        int frameBytesMax,
        int callBytesMax,
        int answerBytesMax,
        Duration idle,
        boolean eager) {
    public static final SessionOptions DEFAULT =
            new SessionOptions(1_024, 256, 256 << 10, 64 << 10, 64 << 20, Duration.ofSeconds(10), false);

    public SessionOptions {
        if (callsInFlightMax < 1 || frameCallsMax < 1 || frameBytesMax < 1 || callBytesMax < 1 || answerBytesMax < 1) {
            throw new IllegalArgumentException("all call and size limits of a session must be positive");
        }
        if (idle.isNegative() || idle.isZero()) {
            throw new IllegalArgumentException("the idle timeout must be positive: " + idle);
        }
    }

    public SessionOptions withEager(boolean value) {
        return new SessionOptions(
                callsInFlightMax, frameCallsMax, frameBytesMax, callBytesMax, answerBytesMax, idle, value);
    }
}
