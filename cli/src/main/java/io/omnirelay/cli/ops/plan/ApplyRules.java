package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;
import io.omnirelay.cli.adapters.FieldOwners;
import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.ops.plan.WriteRules.Kept;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The rules of {@code mesh apply} and {@code diff}, which respect the {@link FieldOwners} of each field. Thread-safe. */
public final class ApplyRules extends WriteRules {
    private final ApplyOptions options;

    /** The peers of the files that were not created, because they belong to processes. */
    private final Set<String> absentPeers = ConcurrentHashMap.newKeySet();

    public ApplyRules(ApplyOptions options, Set<String> autoBalancedNamespaces, Overrides overrides) {
        super(autoBalancedNamespaces, overrides);
        this.options = options;
    }

    private boolean hasSet() {
        return options.hasSet();
    }

    @Override
    FileMode fileMode() {
        return hasSet() ? FileMode.FILE_MODE_SET : FileMode.FILE_MODE_APPLY;
    }

    @Override
    boolean mayCreate(RecordAdapter adapter, Message record) {
        return mayWrite(FieldOwners.ofRecord(record), adapter, RecordKinds.nameOf(record));
    }

    /** Returns true if a file's value replaces the stored one in a field of this owner. */
    private boolean mayWrite(Owner owner, RecordAdapter adapter, String name) {
        return switch (owner) {
            case FILE -> true;
            case PROCESS -> overrides.lifts(Overrides.Check.PROCESS, adapter, name);
            case OPERATOR -> !hasSet() || overrides.lifts(Overrides.Check.OPERATOR, adapter, name);
            // Overriding a set takes over its records, but never replaces its inventory.
            case SET -> false;
        };
    }

    @Override
    List<Kept> skipCreation(Message record) {
        if (record instanceof Peer peer) {
            absentPeers.add(peer.getId());
        }
        return List.of(new Kept(FieldOwners.ofRecord(record), new Difference("exists", "false", "true")));
    }

    @Override
    Message forCreation(Message record) {
        Message created = record instanceof Shard shard && refersToAbsentPeer(shard)
                ? shard.toBuilder().clearOwnerNodeId().clearLeaderId().build()
                : record;
        return hasSet() && FieldOwners.ofRecord(record) == Owner.FILE
                ? FieldOwners.withSet(created, options.set())
                : created;
    }

    private boolean refersToAbsentPeer(Shard shard) {
        return absentPeers.contains(shard.getOwnerNodeId()) || absentPeers.contains(shard.getLeaderId());
    }

    @Override
    Target target(RecordAdapter adapter, Message fileRecord, Message storedRecord, Message current) {
        Owner storedOwner = FieldOwners.ofRecord(storedRecord);
        Owner recordOwner = storedOwner == Owner.FILE ? FieldOwners.ofRecord(fileRecord) : storedOwner;
        boolean hasProcess = FieldOwners.isHeld(storedRecord)
                || (fileRecord instanceof Shard shard
                        && (autoBalancedNamespaces.contains(shard.getNamespace()) || refersToAbsentPeer(shard)));
        Message record = FieldOwners.withSet(fileRecord, setFor(adapter, fileRecord, current, recordOwner));
        Message normalized = adapter.normalized(record, current, autoBalancedNamespaces);

        if (adapter.isGradual(normalized) && recordOwner == Owner.FILE) {
            return new Target(normalized, List.of(), false);
        }
        if (record.equals(current)) {
            return new Target(current, List.of(), recordOwner != Owner.FILE);
        }
        Message.Builder desired = normalized.toBuilder();
        List<Kept> kept = new ArrayList<>();
        String name = RecordKinds.nameOf(record);
        for (FieldDescriptor field : record.getDescriptorForType().getFields()) {
            Owner owner = FieldOwners.ofField(field, recordOwner, hasProcess);
            if (owner == Owner.FILE) {
                continue;
            }
            boolean isOmittedState = FieldOwners.isState(field) && !record.hasField(field);
            boolean undoesAction = owner == Owner.OPERATOR
                    && !overrides.lifts(Overrides.Check.OPERATOR, adapter, name)
                    && differences(field, current, normalized).stream().anyMatch(ApplyRules::undoesAction);
            if (!mayWrite(owner, adapter, name) || undoesAction || (isOmittedState && hasSet())) {
                copy(field, current, desired);
            }
            if (!isOmittedState) {
                differences(field, desired.build(), record)
                        .forEach(difference -> kept.add(new Kept(owner, difference)));
            }
        }
        return new Target(desired.build(), kept, recordOwner != Owner.FILE);
    }

    /** Returns the set to which the record should belong, or "". A plain apply does not take it out of its set. */
    private String setFor(RecordAdapter adapter, Message fileRecord, Message current, Owner recordOwner) {
        String storedSet = FieldOwners.setOf(current);
        if (!hasSet() || recordOwner != Owner.FILE) {
            return FieldOwners.setOf(fileRecord).isEmpty() ? storedSet : FieldOwners.setOf(fileRecord);
        }
        String name = RecordKinds.nameOf(fileRecord);
        if (!storedSet.isEmpty()
                && !storedSet.equals(options.set())
                && !overrides.lifts(Overrides.Check.SET, adapter, name)) {
            throw RegistryException.precondition(
                    "the record belongs to the set " + storedSet + "; remove it from these files, or take it over with "
                            + Overrides.optionFor(Overrides.Check.SET, adapter, name),
                    "");
        }
        return options.set();
    }

    /** Taking an active record out of service, or naming a shard's owner, is an action of its own. */
    private static boolean undoesAction(Difference change) {
        return switch (change.field()) {
            case "ownerNodeId", "leaderId" -> change.after() == null;
            case "ready" -> true;
            default -> !"\"active\"".equals(change.before());
        };
    }

    /** Compares one field of two records. */
    private static List<Difference> differences(FieldDescriptor field, Message before, Message after) {
        if (before.getField(field).equals(after.getField(field))) {
            return List.of();
        }
        return Difference.between(before, copy(field, after, before.toBuilder()).build());
    }

    private static Message.Builder copy(FieldDescriptor field, Message from, Message.Builder to) {
        return field.isRepeated() || from.hasField(field)
                ? to.setField(field, from.getField(field))
                : to.clearField(field);
    }
}
