package io.omnirelay.transport;

import java.io.IOException;

/**
 * Thrown when the server cannot bind one of its listeners to its address. The listeners that had already started are
 * stopped.
 */
public final class BindFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    public BindFailedException(String listener, String host, int port, Throwable cause) {
        super(
                "cannot listen for " + listener + " on " + host + ":" + port + ": " + reason(cause)
                        + "; check that the port is free and that the address belongs to this machine",
                cause);
    }

    private static String reason(Throwable cause) {
        Throwable deepest = cause;
        while (deepest.getCause() != null) {
            deepest = deepest.getCause();
        }
        String message = deepest.getMessage();
        return message == null ? deepest.getClass().getSimpleName() : message;
    }
}
