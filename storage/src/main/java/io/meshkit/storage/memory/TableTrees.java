package io.meshkit.storage.memory;

import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.WriteBatch.Delete;
import io.meshkit.storage.WriteBatch.DeleteRange;
import io.meshkit.storage.WriteBatch.Put;
import io.meshkit.storage.WriteBatch.Write;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One immutable version of the in-memory store's content: the root of a persistent tree for each table. Applying a
 * batch creates a new version that shares the unchanged nodes, so a snapshot is just a reference to one.
 */
final class TableTrees {
    private final Map<Table, @Nullable Treap> roots;

    private TableTrees(Map<Table, @Nullable Treap> roots) {
        this.roots = roots;
    }

    static TableTrees empty(List<Table> tables) {
        Map<Table, @Nullable Treap> roots = new LinkedHashMap<>();
        for (Table table : tables) {
            roots.put(table, null);
        }
        if (roots.size() != tables.size()) {
            throw new IllegalArgumentException("duplicate table name: " + tables);
        }
        return new TableTrees(roots);
    }

    Set<Table> names() {
        return roots.keySet();
    }

    /**
     * Returns the table's tree, or null if it is empty.
     *
     * @throws IllegalArgumentException if there is no such table
     */
    @Nullable
    Treap root(Table table) {
        Treap root = roots.get(table);
        if (root == null && !roots.containsKey(table)) {
            throw new IllegalArgumentException("the store has no table " + table.name());
        }
        return root;
    }

    /** Returns the tables after the batch. Keys and values are copied: the caller may reuse its arrays. */
    TableTrees withBatch(WriteBatch batch) {
        Map<Table, @Nullable Treap> changedRoots = new HashMap<>();
        for (Write write : batch.writes()) {
            Table table = write.table();
            Treap root = changedRoots.containsKey(table) ? changedRoots.get(table) : root(table);
            changedRoots.put(
                    table,
                    switch (write) {
                        case Put put ->
                            Treap.put(root, put.key().clone(), put.value().clone());
                        case Delete delete -> Treap.delete(root, delete.key());
                        case DeleteRange range -> Treap.deleteRange(root, range.from(), range.to());
                    });
        }
        Map<Table, @Nullable Treap> newRoots = new LinkedHashMap<>(roots);
        newRoots.putAll(changedRoots);
        return new TableTrees(newRoots);
    }
}
