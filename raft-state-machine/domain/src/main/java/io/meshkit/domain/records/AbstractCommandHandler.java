package io.meshkit.domain.records;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandHandler;

/**
 * The base class of a {@link CommandHandler}, which validates and applies one mutation RPC in the state machine. It
 * stores the default instances (prototypes) of the RPC's request and response messages.
 *
 * @param <Q> the RPC's request message
 */
public abstract class AbstractCommandHandler<Q extends Message> implements CommandHandler<Q> {
    private final Q request;
    private final Message response;

    protected AbstractCommandHandler(Q request, Message response) {
        this.request = request;
        this.response = response;
    }

    @Override
    public final Q requestPrototype() {
        return request;
    }

    @Override
    public final Message responsePrototype() {
        return response;
    }
}
