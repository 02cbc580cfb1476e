package io.meshkit.domain.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.CopyPurgedContentRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.ListPurgedContentResponse;
import io.meshkit.v1.PurgeSaltsRow;
import io.meshkit.v1.PurgedContentHash;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The salted hashes by which the registry recognizes purged content. Whoever has one can test guesses of a whole
 * document, so they are rows of the meta table, which no watch or audit entry shows. They are never removed.
 */
public final class PurgedHashes {
    /** The field of a request that lets it store purged content, and of the error without it. */
    public static final String OVERRIDE_FIELD = "allowPurged";

    private static final String HASHES = "purged/";
    private static final String SALTS = "purge-salts/";
    private static final byte[] GENERATION = key("purged-generation");
    private static final int HASH_BYTES = 32;
    private static final int PER_PAGE = 1_000;

    private PurgedHashes() {}

    static CommandHandler<CopyPurgedContentRequest> copyHandler() {
        return UpkeepHandler.accepting(
                CopyPurgedContentRequest.getDefaultInstance(),
                (request, check) -> check("hashes", request.getHashesList(), check),
                (context, request) -> addAll(context, request.getHashesList()));
    }

    public static void check(String field, List<PurgedContentHash> hashes, Check check) {
        hashes.forEach(hash -> check.id(field + ".name", hash.getName())
                .that(
                        hash.getSalt().size() == HASH_BYTES && hash.getSha256().size() == HASH_BYTES,
                        field,
                        "this is not the hash of purged content",
                        "Send the hashes as the backup has them."));
    }

    /** Returns true if any content was purged from the document. */
    public static boolean exist(StoreView view, String name) {
        return !saltsOf(view, name).isEmpty();
    }

    /** Returns true if 0.7.0 has purged the version, so that only its revision identifies it. */
    public static boolean wasPurgedWithoutHash(StoreView view, ConfigDocument version) {
        ConfigPurge purge = ConfigPurgeKind.CONFIG_PURGE.get(view, ConfigPurgeKind.CONFIG_PURGE.ref(version.getName()));
        return purge != null
                && ConfigPurgeKind.contains(
                        ConfigPurgeKind.revisionsWithoutHashes(purge),
                        version.getMeta().getModRevision());
    }

    /** Returns the stored hash of the version's content, or null if that was not purged. */
    static @Nullable PurgedContentHash find(StoreView view, ConfigDocument version) {
        return saltsOf(view, version.getName()).stream()
                .map(salt -> stored(view, hashOf(version, salt, 0)))
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(PurgedContentHash::getRevision))
                .orElse(null);
    }

    static boolean isAmong(List<PurgedContentHash> hashes, ConfigDocument version) {
        Map<ByteString, ByteString> bySalt = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        return hashes.stream()
                .filter(hash -> hash.getName().equals(version.getName()))
                .anyMatch(hash -> hash.getSha256()
                        .equals(bySalt.computeIfAbsent(
                                hash.getSalt(), salt -> hashOf(version, salt, 0).getSha256())));
    }

    static PurgedContentHash hashOf(ConfigDocument version, ByteString salt, long purgeRevision) {
        MessageDigest digest = Bytes.sha256();
        digest.update(salt.toByteArray());
        digest.update(Bytes.sha256().digest(EncodedDocuments.contentOf(version).toByteArray()));
        return PurgedContentHash.newBuilder()
                .setName(version.getName())
                .setSalt(salt)
                .setSha256(ByteString.copyFrom(digest.digest()))
                .setRevision(purgeRevision)
                .build();
    }

    /** Returns an error if a write would bring purged content back without an administrator's override. */
    static @Nullable ErrorDetail checkWrite(
            CommandContext context, ConfigDocument version, @Nullable ConfigDocument record, boolean isOverridden) {
        if (context.featureLevel() < FeatureLevel.PURGE_HASHES
                || find(context.view(), version) == null
                || ConfigKind.hasContentOf(record, version)
                || (isOverridden && context.isAdministrator())) {
            return null;
        }
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                OVERRIDE_FIELD,
                "this content was purged from config " + version.getName()
                        + (isOverridden ? ", and only an administrator may store it again" : ""),
                "Remove the secret from it. To store it anyway, an administrator adds --allow-purged, or sets allowPurged.");
    }

    /** Stores the hashes that come from a backup or another region, and starts to remove their content here too. */
    public static void addAll(CommandContext context, List<PurgedContentHash> hashes) {
        for (PurgedContentHash hash : hashes) {
            if (add(context, hash)) {
                PurgeSteps.start(context, hash.getName());
            }
        }
    }

    /** Returns false if the hash was stored already. */
    static boolean add(CommandContext context, PurgedContentHash hash) {
        if (isKnown(context.view(), hash)) {
            return false;
        }
        List<ByteString> salts = saltsOf(context.view(), hash.getName());
        if (!salts.contains(hash.getSalt())) {
            context.putMeta(
                    key(SALTS + hash.getName()),
                    PurgeSaltsRow.newBuilder()
                            .addAllSalts(salts)
                            .addSalts(hash.getSalt())
                            .build());
        }
        context.putMeta(keyOf(hash), hash);
        context.putMeta(GENERATION, Int64Value.of(generation(context.view()) + 1));
        return true;
    }

    public static boolean isKnown(StoreView view, PurgedContentHash hash) {
        PurgedContentHash stored = stored(view, hash);
        return stored != null && stored.getRevision() >= hash.getRevision();
    }

    public static ListPurgedContentResponse list(StoreView view, ListPurgedContentRequest request) {
        ListPurgedContentResponse.Builder page =
                ListPurgedContentResponse.newBuilder().setGeneration(generation(view));
        if (page.getGeneration() == request.getKnownGeneration()) {
            return page.build();
        }
        byte[] prefix = key(HASHES);
        byte[] from = Range.concat(prefix, request.getFromKey().toByteArray(), 0);
        try (Cursor rows = view.scan(Tables.META, from, Keys.prefixEnd(prefix))) {
            while (rows.next()) {
                if (page.getHashesCount() == PER_PAGE) {
                    return page.setNextKey(ByteString.copyFrom(rows.key()).substring(prefix.length))
                            .build();
                }
                page.addHashes(Bytes.parse(PurgedContentHash.parser(), rows.value()));
            }
        }
        return page.build();
    }

    private static long generation(StoreView view) {
        byte[] row = view.get(Tables.META, GENERATION);
        return row == null ? 0 : Bytes.parse(Int64Value.parser(), row).getValue();
    }

    private static List<ByteString> saltsOf(StoreView view, String name) {
        byte[] row = view.get(Tables.META, key(SALTS + name));
        return row == null
                ? List.of()
                : Bytes.parse(PurgeSaltsRow.parser(), row).getSaltsList();
    }

    private static @Nullable PurgedContentHash stored(StoreView view, PurgedContentHash hash) {
        byte[] row = view.get(Tables.META, keyOf(hash));
        return row == null ? null : Bytes.parse(PurgedContentHash.parser(), row);
    }

    private static byte[] keyOf(PurgedContentHash hash) {
        return key(HASHES + hash.getName() + "/"
                + HexFormat.of().formatHex(hash.getSha256().toByteArray()));
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
