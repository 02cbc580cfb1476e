package io.meshkit.domain.records;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.query.QueryHandler;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps each request message type to the state machine's handler for it, separately for mutations and for read-only
 * queries. Each kind of record registers its handlers at startup; afterwards the table is only read.
 */
public final class HandlerTable {
    private final TreeMap<String, CommandHandler<?>> mutations = new TreeMap<>();
    private final TreeMap<String, QueryHandler<?>> queries = new TreeMap<>();
    private final KindCatalog kinds;

    public HandlerTable(KindCatalog kinds) {
        this.kinds = kinds;
    }

    /** Returns all kinds, for a query that reads records of any kind. */
    public KindCatalog kinds() {
        return kinds;
    }

    public void addMutation(CommandHandler<?> handler) {
        add(mutations, handler.requestPrototype(), handler);
    }

    public void addMutations(List<CommandHandler<?>> handlers) {
        handlers.forEach(this::addMutation);
    }

    public void addQueries(List<QueryHandler<?>> handlers) {
        handlers.forEach(handler -> add(queries, handler.request(), handler));
    }

    private static <H> void add(TreeMap<String, H> handlers, Message request, H handler) {
        String name = request.getDescriptorForType().getFullName();
        if (handlers.put(name, handler) != null) {
            throw new IllegalStateException("two handlers for " + name);
        }
    }

    /** Returns the handler of the mutation; throws {@link IllegalStateException} if there is none. */
    public CommandHandler<?> mutation(Message operation) {
        String name = operation.getDescriptorForType().getFullName();
        CommandHandler<?> handler = mutations.get(name);
        if (handler == null) {
            throw new IllegalStateException("no handler for " + name);
        }
        return handler;
    }

    public Collection<CommandHandler<?>> mutations() {
        return Collections.unmodifiableCollection(mutations.values());
    }

    public @Nullable QueryHandler<?> query(Descriptor request) {
        return queries.get(request.getFullName());
    }
}
