package io.meshkit.client.internal.watches;

import io.meshkit.api.RegistryException;

/** Ends the watch beneath an informer that may hold no more: the one thing by which a listener can. */
public final class InformerFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final RegistryException why;

    public InformerFullException(RegistryException why) {
        super(why.getMessage(), why, false, false);
        this.why = why;
    }

    RegistryException why() {
        return why;
    }
}
