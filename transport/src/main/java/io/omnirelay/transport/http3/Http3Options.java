package io.omnirelay.transport.http3;

/**
 * The server's settings that apply only to HTTP/3; the limits shared with other HTTP versions are in
 * {@code TransportLimits}. Immutable.
 *
 * @param enabled default true; if UDP or the native library is unavailable, the server runs without HTTP/3
 * @param streamWindowBytes the initial flow-control window of a stream. Default 256 KiB; 16 KiB to 16 MiB
 * @param connectionWindowBytes the initial window of a connection. Default 4 MiB; from the stream window to 64 MiB
 * @param resetsMax the number of aborted streams after which a client is asked to reconnect, because each leaks some
 *     memory. Default 10,000; 10 to 1,000,000
 * @param retryTokenSeconds the lifetime of a QUIC address validation token. Default 10; 1 to 300
 * @param congestionControl how the server decides how fast to send. Default BBR
 */
public record Http3Options(
        boolean enabled,
        int streamWindowBytes,
        int connectionWindowBytes,
        int resetsMax,
        int retryTokenSeconds,
        CongestionControl congestionControl) {
    private static final Http3Options DEFAULTS =
            new Http3Options(true, 256 << 10, 4 << 20, 10_000, 10, CongestionControl.BBR);

    public enum CongestionControl {
        /** Slows down at each lost packet. */
        CUBIC,
        /** Follows the measured bandwidth, and is therefore faster where packets are lost at random. */
        BBR
    }

    public Http3Options {
        checkRange("streamWindowBytes", streamWindowBytes, 16 << 10, 16 << 20);
        checkRange("connectionWindowBytes", connectionWindowBytes, streamWindowBytes, 64 << 20);
        checkRange("resetsMax", resetsMax, 10, 1_000_000);
        checkRange("retryTokenSeconds", retryTokenSeconds, 1, 300);
    }

    public static Http3Options defaults() {
        return DEFAULTS;
    }

    /** Returns options with which no UDP port is opened. */
    public static Http3Options disabled() {
        return new Http3Options(
                false,
                DEFAULTS.streamWindowBytes,
                DEFAULTS.connectionWindowBytes,
                DEFAULTS.resetsMax,
                DEFAULTS.retryTokenSeconds,
                DEFAULTS.congestionControl);
    }

    private static void checkRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be within [" + min + ", " + max + "], but is " + value);
        }
    }
}
