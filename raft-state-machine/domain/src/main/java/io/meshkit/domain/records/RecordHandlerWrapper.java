package io.meshkit.domain.records;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;

/**
 * The base class of a mutation handler that decorates a {@link RecordHandler}, the generic handler that changes a
 * single record. Request validation is delegated. Subclasses implement {@code decide}, which applies the command, by
 * calling the wrapped handler and doing further work before or after it.
 *
 * @param <Q> the RPC's request message
 * @param <T> the record's message
 */
public abstract class RecordHandlerWrapper<Q extends Message, T extends Message> extends AbstractCommandHandler<Q> {
    protected final RecordHandler<Q, T> wrapped;

    protected RecordHandlerWrapper(RecordHandler<Q, T> wrapped) {
        super(wrapped.requestPrototype(), wrapped.responsePrototype());
        this.wrapped = wrapped;
    }

    @Override
    public final void check(Q request, Check check) {
        wrapped.check(request, check);
    }
}
