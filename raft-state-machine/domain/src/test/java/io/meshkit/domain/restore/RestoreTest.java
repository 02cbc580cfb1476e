package io.meshkit.domain.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mutations;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.query.HistoricalView;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GetShardResponse;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A restored registry has the records of the backup, and gives out no number that the lost one may have given out. */
class RestoreTest {
    private static final String LOST = "b0b7a1a9-0000-4000-8000-000000000001";
    private static final String OWN = "b0b7a1a9-0000-4000-8000-000000000002";

    private final Registry source = new Registry().atNewestLevel();
    private final Registry target = new Registry().atNewestLevel();

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    @Provide
    Arbitrary<List<Message>> mutations() {
        return Mutations.lists(60);
    }

    /** Records, indexes and counts fit each other, and the restored registry goes on like any other. */
    @SampledTries
    @Property(tries = 60, seed = "24", edgeCases = EdgeCasesMode.NONE)
    void anyState_comesBack(
            @ForAll("mutations") List<Message> before,
            @ForAll("mutations") List<Message> lost,
            @ForAll("mutations") List<Message> after) {
        try (Registry from = new Registry().atNewestLevel();
                Registry to = new Registry().atNewestLevel()) {
            before.forEach(from::mutate);
            List<RegistryRecord> backup = records(from);
            long revision = StateMeta.revision(from.store);
            lost.forEach(from::mutate);

            restore(to, begin(LOST, revision, from.nowMs, false), backup);
            assertThat(names(to)).containsExactlyElementsOf(restorable(backup));
            assertConsistent(to);
            assertThat(StateMeta.revision(to.store)).isGreaterThan(StateMeta.revision(from.store));
            after.forEach(to::mutate);
            assertConsistent(to);
        }
    }

    @Test
    void whileItRuns_nobodyElseIsAnswered() {
        target.mutate(restore(begin(LOST, 7, target.nowMs, false)));

        assertThat(target.mutate(Make.register("p")).code()).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(target.dryRun(Make.register("p")).code()).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(StateMeta.checkNotRestoring(target.store)).isPresent();
        assertThat(HistoricalView.at(RecordKinds.CATALOG, target.store, StateMeta.revision(target.store)))
                .isInstanceOf(HistoricalView.Result.Gone.class);

        finish(target, 0);
        assertThat(target.mutate(Make.register("p")).error()).isNull();
        assertThat(StateMeta.checkNotRestoring(target.store)).isEmpty();
    }

    @Test
    void revisionsGrantsAndEpochs_beginAboveAllThatTheLostRegistryCanHaveMade() {
        source.mutate(Make.register("a"));
        source.mutate(Make.shard("orders", "s", "a"));
        source.mutate(Make.leased("w", 5_000));
        List<RegistryRecord> backup = records(source);
        long madeAtMs = source.nowMs;
        target.nowMs = madeAtMs + 86_400_000;

        restore(target, begin(LOST, StateMeta.revision(source.store), madeAtMs, false), backup);

        // A day at 100,000 revisions a second.
        long atLeast = 8_640_000_000L;
        assertThat(StateMeta.revision(target.store)).isGreaterThan(atLeast);
        assertThat(shard().getOwnerEpoch()).isGreaterThan(atLeast);
        assertThat(target.mutate(Make.leased("x", 5_000))
                        .<Peer>record("peer")
                        .getLease()
                        .getId())
                .isGreaterThan(atLeast);
        target.mutate(Make.deleteShard("orders", "s"));
        target.mutate(Make.shard("orders", "new", "a"));
        assertThat(shard("new").getOwnerEpoch()).isGreaterThan(atLeast);
    }

    @Test
    void ownBackup_keepsTheHistory_andOldPositionsAreCompacted() {
        target.mutate(InstallQuorumKeyRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[32]))
                .setClusterId(OWN)
                .build());
        target.mutate(Make.register("a"));
        target.mutate(Make.shard("orders", "s", "a"));
        List<RegistryRecord> backup = records(target);
        long revision = StateMeta.revision(target.store);
        long epoch = shard().getOwnerEpoch();
        target.mutate(Make.register("b"));
        target.mutate(Make.assign("orders", "s", "b"));
        target.mutate(Make.deregister("a"));
        long newest = StateMeta.revision(target.store);

        assertThat(target.mutate(restore(begin(OWN, revision, target.nowMs, false)))
                        .code())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);
        restore(target, begin(OWN, revision, target.nowMs, true), backup);

        assertThat(names(target)).containsExactlyElementsOf(restorable(backup));
        assertThat(StateMeta.revision(target.store)).isEqualTo(newest + 2);
        assertThat(StateMeta.oldestRetainedRevision(target.store)).isEqualTo(1);
        assertThat(StateMeta.oldestWatchableRevision(target.store)).isEqualTo(newest + 3);
        assertThat(shard().getOwnerNodeId()).isEqualTo("a");
        assertThat(shard().getOwnerEpoch()).isGreaterThan(epoch + 1);
        assertConsistent(target);
    }

    @Test
    void leadersAndHolders_haveStoppedBeforeItEnds() {
        target.mutate(Make.campaign("scope", "c", false));
        long begun = target.nowMs;
        target.mutate(restore(begin(LOST, 7, begun, true)));

        target.nowMs = begun + 4_000;
        assertThat(((RestoreResponse) target.mutate(restore(RestoreFinish.getDefaultInstance()))
                                .response())
                        .getWaitMs())
                .isEqualTo(1_000);
        assertThat(StateMeta.checkNotRestoring(target.store)).isPresent();
        target.nowMs = begun + 5_000;
        finish(target, 0);
        assertThat(StateMeta.checkNotRestoring(target.store)).isEmpty();
    }

    @Test
    void missingPart_isNoticed_andAnotherBeginStartsOver() {
        RegistryRecord peer = RegistryRecord.newBuilder()
                .setPeer(Peer.newBuilder().setId("p"))
                .build();
        target.mutate(restore(begin(LOST, 7, target.nowMs, false)));
        target.mutate(restore(part(1, List.of(peer))));
        assertThat(target.mutate(restore(part(3, List.of()))).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(target.mutate(restore(RestoreFinish.newBuilder().setParts(2).build()))
                        .code())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);

        restore(target, begin(LOST, 7, target.nowMs, false), List.of());
        assertThat(names(target)).isEmpty();
        assertThat(target.mutate(restore(part(1, List.of(peer)))).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    /** Otherwise anyone who may restore could use a file to make a change that needs approval. */
    @Test
    void policies_askForApproval_ofARestoreToo() {
        target.seedAccess();
        target.mutate(
                Registry.ROOT,
                PutActionPolicyRequest.newBuilder()
                        .setAllowLockout(true)
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("two")
                                .addVerbs("*")
                                .setRequiredApprovals(1))
                        .build());
        target.mutate(Registry.ROOT, Make.register("p"));
        RestoreRequest begin = restore(begin(LOST, 7, target.nowMs, true));

        Registry.Answer refused = target.mutate(Registry.ROOT, begin);
        assertThat(refused.error().getMessage()).contains("approv");
        assertThat(StateMeta.checkNotRestoring(target.store)).isEmpty();

        String id = target.mutate(Registry.ROOT, Registry.with(begin, options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        Caller other =
                new Caller("bob", Credential.newBuilder().setMethod("mtls").build());
        target.apply(Commands.wrapAsSystem(
                SeedAccessRequest.newBuilder()
                        .setRestore(true)
                        .addBindings(Binding.newBuilder().setPrincipal("bob").setRole("mesh.admin"))
                        .build(),
                "meshkit:upkeep"));
        assertThat(target.mutate(
                                other,
                                ApproveMutationRequest.newBuilder().setId(id).build())
                        .error())
                .isNull();
        assertThat(target.mutate(Registry.ROOT, Registry.with(begin, options -> options.setApprovalId(id)))
                        .error())
                .isNull();
        assertThat(StateMeta.checkNotRestoring(target.store)).isPresent();
        assertThat(StateMeta.revision(target.store)).isGreaterThanOrEqualTo(1_000_000_000);
    }

    @Test
    void quotas_countTheRestoredShards() {
        source.mutate(PutQuotaRequest.newBuilder()
                .setNamespaceQuota(
                        NamespaceQuota.newBuilder().setNamespace("orders").setShardsMax(2))
                .build());
        source.mutate(Make.shard("orders", "s", ""));
        source.mutate(Make.shard("orders", "t", ""));

        restore(target, begin(LOST, 7, target.nowMs, false), records(source));

        assertThat(target.mutate(Make.shard("orders", "u", "")).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
    }

    // ---- requests -------------------------------------------------------------------------------------------

    private static RestoreBegin begin(String clusterId, long revision, long timeMs, boolean replace) {
        return RestoreBegin.newBuilder()
                .setClusterId(clusterId)
                .setRevision(revision)
                .setTime(Timestamps.fromMillis(timeMs))
                .setReplace(replace)
                .build();
    }

    private static RestorePart part(long number, List<RegistryRecord> records) {
        return RestorePart.newBuilder().setNumber(number).addAllRecords(records).build();
    }

    private static RestoreRequest restore(Message step) {
        RestoreRequest.Builder request = RestoreRequest.newBuilder().setRestoreId("restore-1");
        return switch (step) {
            case RestoreBegin begin -> request.setBegin(begin).build();
            case RestorePart part -> request.setPart(part).build();
            case RestoreFinish finish -> request.setFinish(finish).build();
            default -> throw new IllegalArgumentException("no step: " + step);
        };
    }

    private static void finish(Registry registry, long parts) {
        Registry.Answer answer = registry.mutate(
                restore(RestoreFinish.newBuilder().setParts(parts).build()));
        assertThat(answer.error()).isNull();
        assertThat(((RestoreResponse) answer.response()).getWaitMs()).isZero();
    }

    private static void restore(Registry registry, RestoreBegin begin, List<RegistryRecord> records) {
        assertThat(registry.mutate(restore(begin)).error()).isNull();
        long parts = 0;
        for (int from = 0; from < records.size(); from += 3) {
            List<RegistryRecord> some = records.subList(from, Math.min(records.size(), from + 3));
            assertThat(registry.mutate(restore(part(++parts, some))).error()).isNull();
        }
        registry.nowMs += 60_000;
        finish(registry, parts);
    }

    // ---- what is there --------------------------------------------------------------------------------------

    private Shard shard() {
        return shard("s");
    }

    private Shard shard(String id) {
        return target.query(
                        GetShardRequest.newBuilder()
                                .setNamespace("orders")
                                .setShardId(id)
                                .build(),
                        GetShardResponse.class)
                .getShard();
    }

    private static List<RegistryRecord> records(Registry registry) {
        List<RegistryRecord> records = new ArrayList<>();
        for (RecordKind<?> kind : RecordKinds.ALL) {
            each(registry, kind, records);
        }
        return records;
    }

    private static <T extends Message> void each(Registry registry, RecordKind<T> kind, List<RegistryRecord> records) {
        byte[] prefix = {(byte) kind.tag()};
        try (Cursor rows = registry.store.scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            while (rows.next()) {
                records.add(kind.wrap(Bytes.parse(kind.parser(), rows.value())));
            }
        }
    }

    private static List<String> names(Registry registry) {
        return records(registry).stream().map(RestoreTest::name).toList();
    }

    private static List<String> restorable(List<RegistryRecord> records) {
        return records.stream()
                .filter(record -> !record.hasLeadership())
                .map(RestoreTest::name)
                .toList();
    }

    private static String name(RegistryRecord record) {
        return record.getRecordCase() + " " + name(RecordKinds.unwrap(record));
    }

    private static String name(Message record) {
        return switch (record) {
            case Shard shard -> shard.getNamespace() + "/" + shard.getShardId();
            default ->
                String.valueOf(record.getField(
                        record.getDescriptorForType().getFields().getFirst()));
        };
    }

    /** Every index row of a record is there, and no other; and the counts are right. */
    private static void assertConsistent(Registry registry) {
        TreeSet<byte[]> expected = new TreeSet<>(Arrays::compareUnsigned);
        TreeMap<String, Long> counts = new TreeMap<>();
        RecordKinds.ALL.forEach(kind -> index(registry, kind, expected, counts));
        TreeSet<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
        try (Cursor rows = registry.store.scan(Tables.INDEX, Keys.EMPTY, null)) {
            while (rows.next()) {
                byte[] key = rows.key();
                if (key[0] != RowKeys.AUDIT_BY_RECORD && key[0] != RowKeys.AUDIT_BY_REQUEST) {
                    found.add(key);
                }
            }
        }
        assertThat(found).usingElementComparator(Arrays::compareUnsigned).containsExactlyElementsOf(expected);
        TreeMap<String, Long> kept = new TreeMap<>();
        StateMeta.counts(registry.store).stream()
                .filter(count -> count.getRecords() != 0 && !count.getKind().equals("lease"))
                .forEach(count -> kept.put(count.getKind(), count.getRecords()));
        assertThat(kept).isEqualTo(counts);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Message> void index(
            Registry registry, RecordKind<T> kind, TreeSet<byte[]> keys, TreeMap<String, Long> counts) {
        List<RegistryRecord> records = new ArrayList<>();
        each(registry, kind, records);
        records.forEach(record -> {
            keys.addAll(kind.indexKeys((T) RecordKinds.unwrap(record), StateMeta.featureLevel(registry.store)));
            counts.merge(kind.name(), 1L, Long::sum);
        });
    }
}
