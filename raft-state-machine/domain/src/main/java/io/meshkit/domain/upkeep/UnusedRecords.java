package io.meshkit.domain.upkeep;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.TokenKind.TOKEN;
import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rebalance.EmptyNamespaces;
import io.meshkit.domain.rebalance.Namespaces;
import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RemoveUnusedRecordsRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest.Kind;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Removes the records that would otherwise accumulate under ever-new names: released locks, expired bindings and tokens,
 * and what is left of empty namespaces. Each is kept for a while, because people and programs look at it after its last
 * use. If there are too many, the oldest go sooner, so that they never fill the limit of their kind. The Raft leader
 * calls {@link #removals} and proposes the commands.
 */
public final class UnusedRecords {
    private static final long DAY_MS = 86_400_000;
    private static final int PER_COMMAND_MAX = 256;

    /** @param keptMax how many unused records are kept at most */
    private record Retention(long ms, int keptMax) {}

    private record Unused(String name, long sinceMs) {}

    private UnusedRecords() {}

    private static Retention retention(Kind kind) {
        return kind == Kind.BINDINGS || kind == Kind.TOKENS
                ? new Retention(30 * DAY_MS, 10_000)
                : new Retention(DAY_MS, 1_000);
    }

    /** Returns the kind of record whose number tells when to look again. */
    public static RecordKind<?> recordKind(Kind kind) {
        return switch (kind) {
            case SCOPES -> LEADERSHIP;
            case BINDINGS -> BINDING;
            case TOKENS -> TOKEN;
            case NAMESPACES -> RebalancePolicyKind.REBALANCE_POLICY;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("unknown kind: " + kind);
        };
    }

    /** Reads all records of the kind, and returns the commands that remove those that are due. */
    public static List<RemoveUnusedRecordsRequest> removals(StoreView view, Kind kind, long nowMs) {
        StateRow state = StateRows.read(view);
        if (FeatureLevel.of(state) < FeatureLevel.UNUSED_RECORDS || state.hasRestore()) {
            return List.of();
        }
        List<Unused> unused = new ArrayList<>();
        for (String name : names(view, kind)) {
            long sinceMs = unusedSinceMs(records(view, kind, name), state.getRegion());
            // Released locks can fill their limit within seconds, so they count even if the log's clock is ahead.
            if (sinceMs <= Math.max(nowMs, kind == Kind.SCOPES ? state.getTimeMs() : 0)) {
                unused.add(new Unused(name, sinceMs));
            }
        }
        unused.sort(Comparator.comparingLong(Unused::sinceMs));
        Retention retention = retention(kind);
        int dueCount = (int) Math.max(
                unused.size() - retention.keptMax(),
                unused.stream()
                        .filter(each -> each.sinceMs() < nowMs - retention.ms())
                        .count());
        List<RemoveUnusedRecordsRequest> requests = new ArrayList<>();
        for (int from = 0; from < dueCount; from += PER_COMMAND_MAX) {
            List<Unused> batch = unused.subList(from, Math.min(dueCount, from + PER_COMMAND_MAX));
            requests.add(RemoveUnusedRecordsRequest.newBuilder()
                    .setKind(kind)
                    .addAllNames(batch.stream().map(Unused::name).toList())
                    .setUnusedSinceMs(batch.getLast().sinceMs())
                    .build());
        }
        return requests;
    }

    private static Collection<String> names(StoreView view, Kind kind) {
        return kind == Kind.NAMESPACES ? Namespaces.withPolicyOrPlans(view) : names(view, recordKind(kind));
    }

    private static <T extends Message> List<String> names(StoreView view, RecordKind<T> kind) {
        List<String> names = new ArrayList<>();
        kind.forEach(view, record -> names.add(kind.refOf(record).name()));
        return names;
    }

    /** Returns the records that are removed together under this name. */
    private static List<RegistryRecord> records(StoreView view, Kind kind, String name) {
        return kind == Kind.NAMESPACES ? EmptyNamespaces.leftovers(view, name) : record(view, recordKind(kind), name);
    }

    private static <T extends Message> List<RegistryRecord> record(StoreView view, RecordKind<T> kind, String name) {
        T record = kind.get(view, kind.ref(name));
        return record == null ? List.of() : List.of(kind.wrap(record));
    }

    /** Returns when the records were last used, or {@link Long#MAX_VALUE} if this region must keep them. */
    private static long unusedSinceMs(List<RegistryRecord> records, RegionRow region) {
        return records.stream()
                .mapToLong(
                        record -> mayRemove(RecordKinds.refOf(record), region) ? unusedSinceMs(record) : Long.MAX_VALUE)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    private static boolean mayRemove(RecordRef<?> ref, RegionRow region) {
        return RegionStates.acceptsWrites(region) || !ref.kind().isReplicated(region.getScope(), ref.name());
    }

    private static long unusedSinceMs(RegistryRecord record) {
        long changedMs = Times.unixMs(RecordKinds.refOf(record)
                .kind()
                .meta(RecordKinds.unwrap(record))
                .getUpdatedAt());
        return switch (record.getRecordCase()) {
            case LEADERSHIP -> record.getLeadership().getLeaderId().isEmpty() ? changedMs : Long.MAX_VALUE;
            case BINDING ->
                record.getBinding().hasExpiresAt()
                        ? Math.max(changedMs, Times.unixMs(record.getBinding().getExpiresAt()))
                        : Long.MAX_VALUE;
            case TOKEN ->
                record.getToken().hasExpiresAt()
                        ? Math.max(changedMs, Times.unixMs(record.getToken().getExpiresAt()))
                        : Long.MAX_VALUE;
            default -> changedMs;
        };
    }

    static void check(RemoveUnusedRecordsRequest request, Check check) {
        check.known("kind", request.getKind()).atMost(PER_COMMAND_MAX, request.getNamesCount(), "names", "elements");
    }

    /** Removes the listed records that still qualify, without checking permissions or action policies. */
    static void remove(CommandContext context, RemoveUnusedRecordsRequest request) {
        for (String name : request.getNamesList()) {
            List<RegistryRecord> records = records(context.view(), request.getKind(), name);
            // What exceeds the size of one change is found again later.
            if (unusedSinceMs(records, context.region().row()) <= Math.min(request.getUnusedSinceMs(), context.timeMs())
                    && context.changedBytes() <= Budget.STEPS_BYTES_MAX) {
                records.forEach(record -> context.runUnchecked(
                        () -> context.remove(RecordKinds.refOf(record), RecordKinds.unwrap(record))));
            }
        }
    }
}
