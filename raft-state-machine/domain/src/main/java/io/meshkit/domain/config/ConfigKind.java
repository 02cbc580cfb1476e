package io.meshkit.domain.config;

import com.google.protobuf.ByteString;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyReader;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how config documents (named text files or JSON objects) are stored, keyed by name. Their JSON content stays
 * serialized when a record is read, because the registry mostly just passes it on.
 */
public final class ConfigKind extends AbstractRecordKind<ConfigDocument> {
    public static final ConfigKind CONFIG = new ConfigKind();

    /** The name of the default document, used when a request names none. */
    public static final String DEFAULT_NAME = "mesh";
    /** The document that lists the allowed transports and encodings, which every node enforces. */
    public static final String TRANSPORT_POLICY = "transport-policy";

    private ConfigKind() {
        super(
                RegistryRecord.RecordCase.CONFIG,
                ConfigDocument.getDefaultInstance(),
                ConfigDocument::getName,
                ConfigDocument::getMeta,
                (config, meta) -> config.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setConfig,
                OnRestore.replace(RowKeys.CONFIG_RELEASES));
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ConfigHandlers.all());
        handlers.addMutations(ReleaseHandlers.all());
        handlers.addMutation(CanaryHandler.create());
        handlers.addQueries(ConfigQueries.all());
    }

    /** Returns the config text, with its format set to plain text if that is unspecified. */
    public static ConfigText withDefaultFormat(ConfigText text) {
        return text.getFormat() == ConfigFormat.CONFIG_FORMAT_UNSPECIFIED
                ? text.toBuilder().setFormat(ConfigFormat.CONFIG_FORMAT_TEXT).build()
                : text;
    }

    /** Returns a reference to the named document, or to the default document if the name is empty. */
    public RecordRef<ConfigDocument> refOrDefault(String name) {
        return ref(name.isEmpty() ? DEFAULT_NAME : name);
    }

    /** Returns true if the document configures the registry itself, so that only an administrator may change it. */
    @Override
    public boolean isSystemRecord(String name) {
        return name.equals(TRANSPORT_POLICY);
    }

    @Override
    public ConfigDocument read(byte[] row) {
        return EncodedDocuments.readConfig(row);
    }

    /** Returns the document as {@link #read} would return it, with its JSON content serialized. */
    @Override
    public ConfigDocument toReadForm(ConfigDocument config) {
        return EncodedDocuments.toEncodedForm(config);
    }

    @Override
    public boolean hasDocumentName() {
        return true;
    }

    /** A document that was deleted, or that a restore has removed, continues above the numbers in its history. */
    @Override
    public long firstVersion(CommandContext context, String name) {
        return context.featureLevel() < FeatureLevel.UNIQUE_VERSIONS
                ? 1
                : VersionScan.until(context.view(), name, scan -> scan.size() > ConfigHistory.MAX_VERSIONS)
                                .highestNumber()
                        + 1;
    }

    /** The steps of a release create no version, and the number of an aborted candidate is not used again. */
    @Override
    public long nextVersion(CommandContext context, ConfigDocument before, ConfigDocument after) {
        ConfigRelease release = EncodedDocuments.releaseOf(after);
        if (release.hasCurrent()) {
            return release.getCurrent().getVersion();
        }
        long next = highestVersion(before) + 1;
        return context.mayBeRestored(before.getMeta()) ? Math.max(next, firstVersion(context, before.getName())) : next;
    }

    static long highestVersion(ConfigDocument config) {
        return Math.max(
                config.getMeta().getVersion(),
                EncodedDocuments.releaseOf(config).getCandidate().getVersion());
    }

    /** Writing the current content again changes nothing, even if the record still describes an ended release. */
    @Override
    public boolean sameContent(ConfigDocument current, ConfigDocument candidate) {
        boolean isPlainWrite = !EncodedDocuments.releaseOf(candidate).hasCurrent();
        return super.sameContent(isPlainWrite ? EncodedDocuments.currentVersion(current) : current, candidate);
    }

    @Override
    public List<byte[]> indexKeys(ConfigDocument config) {
        return ConfigReleases.isRunning(EncodedDocuments.releaseOf(config))
                ? List.of(new KeyWriter()
                        .tag(RowKeys.CONFIG_RELEASES)
                        .text(config.getName())
                        .toBytes())
                : List.of();
    }

    /** Returns the record's current version, and its candidate if a release is running. */
    static List<ConfigDocument> versionsOf(ConfigDocument record) {
        ConfigDocument current = EncodedDocuments.currentVersion(record);
        return ConfigReleases.isRunning(EncodedDocuments.releaseOf(record))
                ? List.of(current, EncodedDocuments.candidateVersion(record))
                : List.of(current);
    }

    /** Returns true if the record exists, and its current version or its candidate has the content of this version. */
    static boolean hasContentOf(@Nullable ConfigDocument record, ConfigDocument version) {
        ByteString content = EncodedDocuments.contentOf(version);
        return record != null
                && versionsOf(record).stream().map(EncodedDocuments::contentOf).anyMatch(content::equals);
    }

    /** Returns the names of the documents that have a running release. */
    public static List<String> namesWithRelease(StoreView view) {
        List<String> names = new ArrayList<>();
        try (Cursor index =
                Range.prefix(Tables.INDEX, new byte[] {RowKeys.CONFIG_RELEASES}).scan(view)) {
            while (index.next()) {
                KeyReader key = new KeyReader(index.key());
                key.tag();
                names.add(key.text());
            }
        }
        return names;
    }

    /** Returns the document in the form of {@link #read}, or null. */
    public static @Nullable ConfigDocument find(StoreView view, String name) {
        byte[] row = view.get(Tables.RECORDS, CONFIG.ref(name).key());
        return row == null ? null : CONFIG.read(row);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.configsMax();
    }

    @Override
    public void onJournalCompacted(Overlay overlay, List<AuditEntry> removedEntries, int featureLevel) {
        if (featureLevel >= FeatureLevel.CONFIG_FILES) {
            ConfigHistory.moveToHistoryTable(overlay, removedEntries, featureLevel);
        }
    }
}
