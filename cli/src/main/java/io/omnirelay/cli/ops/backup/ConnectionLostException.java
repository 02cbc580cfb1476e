package io.omnirelay.cli.ops.backup;

import io.meshkit.api.RegistryException;

/** Thrown if a stream of records or of a backup breaks after it has begun. It must then be read again from its start. */
public final class ConnectionLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final RegistryException reason;

    ConnectionLostException(RegistryException reason) {
        super(reason);
        this.reason = reason;
    }

    public RegistryException reason() {
        return reason;
    }
}
