package io.omnirelay.cli.ops.plan;

import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.omnirelay.cli.adapters.FieldOwners;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The config document {@code SET.applyset}, which lists the names of a set's records by kind, like the parent object of
 * an ApplySet in Kubernetes. The labels on the records would not be enough, because a limited credential may write
 * kinds of records that it may not list. Not thread-safe.
 */
final class SetInventory {
    /** The key of a number that makes each write a change. The registry ignores a write of the same content. */
    private static final String GENERATION = "generation";

    private final RecordClient client;
    private final MutationOptions options;
    private final String set;

    /** The document as it was last read or written. It has no revision if it does not exist. */
    private ConfigDocument stored;

    private final Struct.Builder lists;

    /** Reads the set's inventory. */
    SetInventory(RecordClient client, MutationOptions options, String set) {
        this.client = client;
        this.options = options;
        this.set = set;
        this.stored = read();
        this.lists = stored.getDocument().toBuilder().removeFields(GENERATION);
    }

    String documentName() {
        return set + ".applyset";
    }

    SortedSet<String> names(RecordAdapter kind) {
        SortedSet<String> names = new TreeSet<>();
        lists.getFieldsOrDefault(kind.key(), Value.getDefaultInstance())
                .getListValue()
                .getValuesList()
                .forEach(name -> names.add(name.getStringValue()));
        return names;
    }

    void add(RecordAdapter kind, Collection<String> added) {
        SortedSet<String> names = names(kind);
        names.addAll(added);
        put(kind, names);
    }

    void remove(RecordAdapter kind, Collection<String> removed) {
        SortedSet<String> names = names(kind);
        removed.forEach(names::remove);
        put(kind, names);
    }

    private void put(RecordAdapter kind, SortedSet<String> names) {
        ListValue.Builder list = ListValue.newBuilder();
        names.forEach(name -> list.addValuesBuilder().setStringValue(name));
        if (names.isEmpty()) {
            lists.removeFields(kind.key());
        } else {
            lists.putFields(kind.key(), Value.newBuilder().setListValue(list).build());
        }
    }

    /** Writes the lists if they have changed. It fails if another apply has written them since they were read. */
    void save() {
        if (hasChanged()) {
            write();
        }
    }

    boolean hasChanged() {
        return !lists.build()
                .equals(stored.getDocument().toBuilder()
                        .removeFields(GENERATION)
                        .build());
    }

    /** As {@link #save}, but also writes unchanged lists, so that an apply which has read them earlier cannot save. */
    void write() {
        MutationOptions.Builder conditional = stored.hasMeta()
                ? options.toBuilder().setIfMatch(Etags.etagOf(stored.getMeta()))
                : options.toBuilder().setIfNoneMatch("*");
        try {
            stored = ((ConfigMutationResponse) RecordClient.await(client.send(writeRequest(), conditional.build())))
                    .getConfig();
        } catch (RegistryException e) {
            throw e.code() == ErrorCode.REVISION_MISMATCH || e.code() == ErrorCode.ALREADY_EXISTS
                    ? changedConcurrently(set)
                    : inventoryFailed(documentName(), e);
        }
    }

    /** Throws if the registry would refuse {@link #write} after these requests. */
    void checkWrite(List<Message> earlier) {
        try {
            SimulateMutationsResponse response = client.simulate(
                    SimulateMutationsRequest.newBuilder()
                            .addAllMutations(Stream.concat(earlier.stream(), Stream.of(writeRequest()))
                                    .map(RecordClient::simulated)
                                    .toList()),
                    options);
            if (response.containsRefusals(earlier.size())) {
                throw new RegistryException(response.getRefusalsOrThrow(earlier.size()));
            }
        } catch (RegistryException e) {
            throw inventoryFailed(documentName(), e);
        }
    }

    private Message writeRequest() {
        Struct.Builder document = lists.clone()
                .putFields(
                        GENERATION,
                        Value.newBuilder()
                                .setNumberValue((double) stored.getMeta().getVersion() + 1)
                                .build());
        ConfigDocument.Builder desired =
                stored.toBuilder().setName(documentName()).setDocument(document);
        desired.getMetaBuilder().putLabels(FieldOwners.INVENTORY_LABEL, set);
        return Objects.requireNonNull(RecordAdapters.CONFIG.updateRequest(desired.build(), stored));
    }

    /** Throws if another apply has written the inventory since this one read or wrote it. */
    void requireUnchanged() {
        if (read().getMeta().getModRevision() != stored.getMeta().getModRevision()) {
            throw changedConcurrently(set);
        }
    }

    private ConfigDocument read() {
        ConfigDocument document;
        try {
            document = (ConfigDocument) RecordClient.await(
                    client.get(RecordAdapters.CONFIG, RecordAdapters.CONFIG.recordNamed(documentName())));
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return ConfigDocument.getDefaultInstance();
            }
            throw inventoryFailed(documentName(), e);
        }
        if (!document.getMeta()
                .getLabelsOrDefault(FieldOwners.INVENTORY_LABEL, "")
                .equals(set)) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "the config document " + documentName() + " exists, but is not the inventory of the set " + set,
                    "Nothing was changed. Choose another name for the set.");
        }
        return document;
    }

    private static RegistryException changedConcurrently(String set) {
        return RegistryException.of(
                ErrorCode.REVISION_MISMATCH,
                "another apply has changed the set " + set + " meanwhile; apply the newest files again",
                "Let only one job at a time apply a set.");
    }

    private static RegistryException inventoryFailed(String document, RegistryException cause) {
        String hint = switch (cause.code()) {
            case FORBIDDEN ->
                "The credential must be allowed to read and write this config document. No policy, stored or in the"
                        + " files, may require an approval for it.";
            case LIMIT_EXCEEDED -> "If the document is too large, split the records into several sets.";
            default -> cause.detail().getHint();
        };
        return RegistryException.of(
                cause.code(),
                "cannot use the config document " + document + ", which lists the set's records: "
                        + cause.detail().getMessage(),
                hint,
                cause);
    }
}
