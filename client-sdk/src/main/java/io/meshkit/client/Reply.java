package io.meshkit.client;

/** A response, together with how it arrived. */
public record Reply<R>(R response, ResponseInfo info) {

    /** The transport and encoding of the response, and the reason for any downgrade. */
    public Negotiated negotiated() {
        return info.negotiated();
    }
}
