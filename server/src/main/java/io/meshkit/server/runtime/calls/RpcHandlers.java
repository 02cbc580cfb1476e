package io.meshkit.server.runtime.calls;

import com.google.protobuf.Message;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The code that features add for particular RPCs, by the class of the request. It is filled while a node starts, and only read afterwards.
 */
public final class RpcHandlers {

    /** Answers an RPC of the kind NODE, which is neither an ordinary read nor a mutation. */
    public interface Handler<Q> {
        Message handle(Q request, Principal principal, Deadline deadline);
    }

    /** Serves an RPC of the kind DOWNLOAD, on a thread of its own. The call succeeds when it returns. */
    public interface Download<Q> {
        void send(Q request, DownloadSink sink) throws IOException;
    }

    /**
     * Does for a mutation what the deterministic state machine cannot. It generates random values and secrets, of which the
     * log may hold only hashes. It also runs checks that differ between releases, and would make the replicas diverge.
     */
    public interface Preprocessor<Q> {
        PreprocessedRequest preprocess(Q request, Principal principal);
    }

    private static final Preprocessor<Message> UNCHANGED = (request, _) -> new PreprocessedRequest(request);

    private final Map<Class<?>, Handler<Message>> handlers = new HashMap<>();
    private final Map<Class<?>, Download<Message>> downloads = new HashMap<>();
    private final Map<Class<?>, Preprocessor<Message>> preprocessors = new HashMap<>();

    public <Q extends Message> void on(Class<Q> type, Handler<Q> handler) {
        handlers.put(type, (request, principal, deadline) -> handler.handle(type.cast(request), principal, deadline));
    }

    public <Q extends Message> void onDownload(Class<Q> type, Download<Q> download) {
        downloads.put(type, (request, sink) -> download.send(type.cast(request), sink));
    }

    public Download<Message> downloadOf(Message request) {
        return Objects.requireNonNull(downloads.get(request.getClass()), "a download has no handler");
    }

    /** Sets the preprocessor of a mutation, in place of an earlier one. */
    public <Q extends Message> void before(Class<Q> type, Preprocessor<Q> preprocessor) {
        preprocessors.put(type, (request, principal) -> preprocessor.preprocess(type.cast(request), principal));
    }

    public boolean hasHandler(Message request) {
        return handlers.containsKey(request.getClass());
    }

    public Message handle(Message request, Principal principal, Deadline deadline) {
        return Objects.requireNonNull(handlers.get(request.getClass())).handle(request, principal, deadline);
    }

    public Preprocessor<Message> preprocessorOf(Class<? extends Message> type) {
        return preprocessors.getOrDefault(type, UNCHANGED);
    }
}
