package io.omnirelay.transport;

/** Whether a server endpoint requests a TLS client certificate from its callers. */
public enum ClientCertificates {
    /** No certificate is requested; callers authenticate by other means. */
    OFF("off"),
    /** A certificate is optional, but one that is presented must be valid. */
    OPTIONAL("optional"),
    /**
     * A valid certificate is required. Over QUIC, a rejected client sees its handshake succeed and the connection then
     * close.
     */
    REQUIRED("required");

    private final String label;

    ClientCertificates(String label) {
        this.label = label;
    }

    /** Parses a {@link #label}, or throws IllegalArgumentException if it is unknown. */
    public static ClientCertificates ofLabel(String label) {
        for (ClientCertificates value : values()) {
            if (value.label.equals(label)) {
                return value;
            }
        }
        throw new IllegalArgumentException("must be one of off, optional, required: " + label);
    }
}
