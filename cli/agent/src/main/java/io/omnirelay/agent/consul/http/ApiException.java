package io.omnirelay.agent.consul.http;

/** Ends a request to the Consul API with an HTTP status, and with a message that the client receives as plain text. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final String SEE_DOCS = " This is a MeshKit agent. See docs/guides/consul.md for what it supports.";

    private final int status;
    private boolean unsupported;

    public ApiException(int status, String message) {
        super(message);
        this.status = status;
    }

    public static ApiException invalid(String message) {
        return new ApiException(400, message);
    }

    /** Refuses a request that Consul may be able to answer. During a migration, it is passed on instead. */
    public static ApiException unsupported(int status, String message) {
        ApiException refusal = new ApiException(status, message + SEE_DOCS);
        refusal.unsupported = true;
        return refusal;
    }

    public static ApiException unsupported(String message) {
        return unsupported(400, message);
    }

    public boolean isUnsupported() {
        return unsupported;
    }

    public ConsulResponse reply() {
        return ConsulResponse.text(status, String.valueOf(getMessage()));
    }
}
