package io.omnirelay.transport.internal.call;

/** A request message that has arrived, and is parsed when the service asks for it. */
public interface ReceivedMessage<Q> {
    /** Parses the message, or throws RegistryException to reject the request. */
    Q parse();

    /** Runs after the message has been delivered to the listener. */
    default void onDelivered() {}
}
