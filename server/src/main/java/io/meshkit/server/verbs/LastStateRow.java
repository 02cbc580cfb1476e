package io.meshkit.server.verbs;

import io.meshkit.domain.StateMeta;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.StateRow;
import org.jspecify.annotations.Nullable;

/** Every read needs the state row, which costs as much as a record: reads between two writes share it. Thread: any number. */
final class LastStateRow {
    private volatile @Nullable Seen last;

    private record Seen(Object contentId, StateRow row) {}

    /** The snapshot, as a view that knows its state row. */
    StoreView in(StoreSnapshot snapshot) {
        Object contentId = snapshot.contentId();
        Seen seen = last;
        if (seen == null || !seen.contentId().equals(contentId)) {
            seen = new Seen(contentId, StateMeta.row(snapshot));
            last = seen;
        }
        return StateMeta.knowing(snapshot, seen.row());
    }
}
