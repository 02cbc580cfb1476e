package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.file.Spool;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The registry's versions of some records of one kind. Many are read from a list, and a few one by one. */
final class StoredRecords {
    private static final int LISTED_NAMES_MIN = 100;

    /** Listing is about this many times as fast for each record, so a longer list is not read to its end. */
    private static final int LISTED_PER_NAME_MAX = 10;

    private static final Set<ErrorCode> BAD_NAME_CODES =
            EnumSet.of(ErrorCode.INVALID_REQUEST, ErrorCode.LIMIT_EXCEEDED);

    private final Map<String, Supplier<Message>> found = new HashMap<>();
    private final Set<String> hidden = new HashSet<>();

    StoredRecords(RecordClient client, Spool spool, RecordAdapter kind, Set<String> names, int concurrency) {
        boolean isComplete = names.size() >= LISTED_NAMES_MIN
                && client.list(kind, (long) LISTED_PER_NAME_MAX * names.size(), record -> {
                    String name = RecordKinds.nameOf(record);
                    if (names.contains(name)) {
                        found.put(name, spool.keep(record));
                    }
                });
        OrderedCalls calls = new OrderedCalls();
        for (String name : isComplete ? Set.<String>of() : names) {
            if (found.containsKey(name)) {
                continue;
            }
            // The size of a document is not known before it arrives.
            calls.awaitFewerThan(kind == RecordAdapters.CONFIG ? Math.min(concurrency, 16) : concurrency);
            calls.add(client.get(kind, kind.recordNamed(name)), call -> {
                try {
                    found.put(name, spool.keep(RecordClient.await(call)));
                } catch (RegistryException e) {
                    if (e.code() == ErrorCode.FORBIDDEN) {
                        hidden.add(name);
                    } else if (e.code() != ErrorCode.NOT_FOUND && !BAD_NAME_CODES.contains(e.code())) {
                        throw e;
                    }
                }
            });
        }
        calls.awaitAll();
    }

    /** Returns the record, or null if it is missing or hidden. */
    @Nullable
    Supplier<Message> get(String name) {
        return found.get(name);
    }

    /** A limited credential is not told whether a record is missing, or belongs to another team. */
    boolean isHidden(String name) {
        return hidden.contains(name);
    }
}
