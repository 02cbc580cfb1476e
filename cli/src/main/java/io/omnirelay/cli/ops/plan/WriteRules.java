package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.adapters.RecordAdapter;
import java.util.List;
import java.util.Set;

/**
 * Decides which parts of a file's record the {@link Planner} writes. This class writes all of them, as
 * {@code mesh import} does. Thread-safe.
 */
public sealed class WriteRules permits ApplyRules {
    final Set<String> autoBalancedNamespaces;
    final Overrides overrides;

    /**
     * What an existing record should become.
     *
     * @param desired the record to store, without server-managed fields
     * @param kept the differences from the file that remain
     * @param isForeign true if the record as a whole does not belong to the files
     */
    record Target(Message desired, List<Kept> kept, boolean isForeign) {}

    /** A difference that is not applied, because the field has another owner than the file. */
    public record Kept(Owner owner, Difference difference) {}

    /** @param autoBalancedNamespaces the namespaces in which the registry assigns owners, so that shards keep theirs */
    public WriteRules(Set<String> autoBalancedNamespaces, Overrides overrides) {
        this.overrides = overrides;
        this.autoBalancedNamespaces = autoBalancedNamespaces;
    }

    /** Tells the registry which later decisions to protect. */
    FileMode fileMode() {
        return FileMode.FILE_MODE_IMPORT;
    }

    /** Marks the request as one from a file, with the overrides of its record. */
    final Message mark(Message request, RecordAdapter adapter, String name, boolean changesState) {
        MutationOptions options =
                Requests.options(request).toBuilder().setFileMode(fileMode()).build();
        return overrides.applyTo(Requests.withOptions(request, options), adapter, name, changesState);
    }

    boolean mayCreate(RecordAdapter adapter, Message record) {
        return true;
    }

    /** Notes that a record is missing and may not be created. Returns that difference. */
    List<Kept> skipCreation(Message record) {
        return List.of();
    }

    /** Returns the record as it should be created. */
    Message forCreation(Message record) {
        return record;
    }

    /** @param current the stored record without server-managed fields */
    Target target(RecordAdapter adapter, Message record, Message storedRecord, Message current) {
        return new Target(adapter.normalized(record, current, autoBalancedNamespaces), List.of(), false);
    }
}
