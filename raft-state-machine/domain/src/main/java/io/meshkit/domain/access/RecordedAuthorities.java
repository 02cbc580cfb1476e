package io.meshkit.domain.access;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.meshkit.v1.AuthorityRecords;
import io.meshkit.v1.RecordAuthoritiesRequest;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores the quorum's current and retired certificate authorities (CAs) in the replicated state
 * (docs/adr/disaster-recovery.md). There is one kind of CA for each purpose, such as signing workload certificates, and
 * each rotation starts a new generation of it. A CA's state only advances towards RETIRED, so lists of any age can be
 * merged in any order, and a stale list cannot bring a retired CA back.
 */
public final class RecordedAuthorities {
    private static final byte[] KEY = "authorities".getBytes(StandardCharsets.US_ASCII);
    private static final Comparator<AuthorityRecord> ORDER = Comparator.comparingInt(AuthorityRecord::getKindValue)
            .thenComparingInt(AuthorityRecord::getGeneration)
            .thenComparing(AuthorityRecord::getSha256);

    private RecordedAuthorities() {}

    /** Returns the CAs, sorted by kind and generation. Empty until the first rotation or recovery. */
    public static List<AuthorityRecord> read(StoreView view) {
        byte[] row = view.get(Tables.META, KEY);
        return row == null
                ? List.of()
                : Bytes.parse(AuthorityRecords.parser(), row).getAuthoritiesList();
    }

    static void mergeAndStore(CommandContext context, RecordAuthoritiesRequest request) {
        context.putMeta(KEY, toRow(merge(read(context.view()), request.getAuthoritiesList())));
    }

    /** Returns a batch that replaces the recorded CAs in an offline store. */
    public static WriteBatch replaceWith(List<AuthorityRecord> authorities) {
        WriteBatch batch = new WriteBatch();
        batch.put(Tables.META, KEY, Bytes.of(toRow(authorities)));
        return batch;
    }

    private static AuthorityRecords toRow(List<AuthorityRecord> authorities) {
        return AuthorityRecords.newBuilder().addAllAuthorities(authorities).build();
    }

    /** Merges two lists, keeping the most advanced state of each CA. */
    public static List<AuthorityRecord> merge(List<AuthorityRecord> firstList, List<AuthorityRecord> secondList) {
        TreeMap<AuthorityRecord, AuthorityRecord> merged = new TreeMap<>(ORDER);
        Stream.concat(firstList.stream(), secondList.stream())
                .forEach(authority -> merged.merge(authority, authority, RecordedAuthorities::mergeEntry));
        List<AuthorityRecord> mergedList = List.copyOf(merged.values());
        // An entry without a fingerprint is a retirement marker. Drop it if the CA of its generation is listed. Then
        // retire every CA up to the newest retired generation of its kind.
        return mergedList.stream()
                .filter(authority -> !authority.getSha256().isEmpty()
                        || mergedList.stream().noneMatch(second -> conflicts(authority, second)))
                .map(authority -> authority.getGeneration() <= newestRetiredGeneration(mergedList, authority.getKind())
                        ? authority.toBuilder()
                                .setState(State.STATE_RETIRED)
                                .clearCertificate()
                                .build()
                        : authority)
                .toList();
    }

    /**
     * Merges a second list into the recorded one, but skips a CA that is not retired if a different CA is recorded for
     * its generation.
     */
    public static List<AuthorityRecord> mergeWithoutConflicts(
            List<AuthorityRecord> recordedAuthorities, List<AuthorityRecord> newAuthorities) {
        return merge(
                recordedAuthorities,
                newAuthorities.stream()
                        .filter(authority -> authority.getState() == State.STATE_RETIRED
                                || recordedAuthorities.stream()
                                        .anyMatch(second -> ORDER.compare(authority, second) == 0)
                                || recordedAuthorities.stream().noneMatch(second -> conflicts(authority, second)))
                        .toList());
    }

    /** Returns the newest retired generation of the kind; 0 if none is retired. */
    public static int newestRetiredGeneration(List<AuthorityRecord> authorities, AuthorityKind kind) {
        return authorities.stream()
                .filter(authority -> authority.getKind() == kind && authority.getState() == State.STATE_RETIRED)
                .mapToInt(AuthorityRecord::getGeneration)
                .max()
                .orElse(0);
    }

    /**
     * Returns a record without a fingerprint that retires all generations before the given one, which must be at least
     * 2.
     */
    public static AuthorityRecord retirementMarker(AuthorityKind kind, int generation) {
        return AuthorityRecord.newBuilder()
                .setKind(kind)
                .setGeneration(generation - 1)
                .setState(State.STATE_RETIRED)
                .build();
    }

    private static AuthorityRecord mergeEntry(AuthorityRecord first, AuthorityRecord second) {
        return first.toBuilder()
                .setStateValue(Math.max(first.getStateValue(), second.getStateValue()))
                .setCertificate(first.getCertificate().isEmpty() ? second.getCertificate() : first.getCertificate())
                .build();
    }

    /** Returns true if both have the same kind and generation, but the second has a different fingerprint. */
    private static boolean conflicts(AuthorityRecord first, AuthorityRecord second) {
        return first.getKind() == second.getKind()
                && first.getGeneration() == second.getGeneration()
                && !second.getSha256().isEmpty()
                && !second.getSha256().equals(first.getSha256());
    }
}
