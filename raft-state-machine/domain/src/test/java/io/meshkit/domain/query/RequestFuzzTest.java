package io.meshkit.domain.query;

import com.google.protobuf.FieldMask;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.FieldMasks;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.domain.validation.MergePaths;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.RecordMeta;
import java.util.List;

/** The texts within requests. The state machine reports their errors as values, so no exception is allowed. */
public final class RequestFuzzTest extends FuzzTargets {

    private static final List<String> UPDATABLE = List.of("role", "endpoints", "health", "meta.labels");
    private static final Peer PEER = Peer.newBuilder()
            .setRole("worker")
            .setHealth(PeerHealth.newBuilder().setPending(1))
            .setMeta(RecordMeta.newBuilder().putLabels("tier", "hot"))
            .build();

    private static void selector(String text) {
        Check check = new Check();
        LabelSelector.parse("labelSelector", text, check);
        if (check.isClean()) {
            LabelSelector.parseValidated(text).matches(PEER.getMeta().getLabelsMap());
        }
    }

    private static void mask(String text) {
        FieldMask mask =
                FieldMask.newBuilder().addAllPaths(List.of(text.split(",", -1))).build();
        Check check = new Check();
        FieldMasks.check(check, "peer", mask, UPDATABLE);
        if (check.isClean()) {
            FieldMasks.copy(mask, PEER, Peer.newBuilder());
        }
    }

    private static void mergePaths(String text) {
        List<String> paths = List.of(text.split(",", -1));
        Check check = new Check();
        MergePaths.check(check, Peer.getDescriptor(), paths, UPDATABLE);
        if (check.isClean()) {
            MergePaths.copy(paths, PEER, PEER.toBuilder());
        }
    }

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        SortFields<Peer> fields =
                SortFields.<Peer>withKey("id").text("id", Peer::getId).text("role", Peer::getRole);
        PositionTokens tokens;
        try (OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES)) {
            tokens = PositionTokens.of(store);
        }
        byte[] hash = new byte[PositionTokens.HASH_BYTES];
        return List.of(
                FuzzTarget.ofText("label-selector", RequestFuzzTest::selector)
                        .seeds("tier in (hot, cold),example.com/team!=data,!gone,rack", "a==b,c notin (d)"),
                FuzzTarget.ofText("field-mask", RequestFuzzTest::mask).seeds("role,meta.labels"),
                FuzzTarget.ofText("merge-paths", RequestFuzzTest::mergePaths)
                        .seeds("health.pending,meta.labels.example.com/team"),
                FuzzTarget.ofText("order-by", text -> Sorting.parse(text, fields, new Check()))
                        .seeds("role desc, id"),
                FuzzTarget.ofText("cursor", text -> tokens.verify(text, PositionTokens.Purpose.CURSOR, hash))
                        .seeds(tokens.sign(PositionTokens.Purpose.CURSOR, 7, hash, new byte[] {1, 2})));
    }
}
