package io.meshkit.server.runtime.calls;

import com.google.protobuf.Message;
import java.util.function.UnaryOperator;

/**
 * A mutation as it enters the log.
 *
 * @param completion adds to the response what only the caller may see, such as a secret
 */
public record PreprocessedRequest(Message request, UnaryOperator<Message> completion) {

    private static final UnaryOperator<Message> NO_COMPLETION = response -> response;

    public PreprocessedRequest(Message request) {
        this(request, NO_COMPLETION);
    }

    public boolean needsCompletion() {
        return !completion.equals(NO_COMPLETION);
    }
}
