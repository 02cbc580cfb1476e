package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.query.EncodedRows;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.query.SortFields;
import io.meshkit.domain.query.Sorting;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.ListConfigHistoryRequest;
import io.meshkit.v1.ListConfigHistoryResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.ListConfigResponse;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Serves the RPCs that get and list config documents (named text files or JSON objects), and those that list and read a
 * document's earlier versions.
 */
public final class ConfigQueries {
    private static final SortFields<ConfigDocument> SORT_FIELDS = SortFields.<ConfigDocument>withKey("name")
            .text("name", ConfigDocument::getName)
            .meta(ConfigDocument::getMeta);

    private ConfigQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetConfigRequest.getDefaultInstance(), ConfigQueries::get),
                QueryHandler.collecting(ListConfigRequest.getDefaultInstance(), ConfigQueries::list),
                new QueryHandler<>(ListConfigHistoryRequest.getDefaultInstance(), ConfigQueries::listHistory),
                new QueryHandler<>(GetConfigVersionRequest.getDefaultInstance(), ConfigQueries::getVersion));
    }

    private static QueryResult listHistory(StoreView view, ListConfigHistoryRequest request, Check check) {
        if (!check.id("name", request.getName()).isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        ListConfigHistoryResponse.Builder response = ListConfigHistoryResponse.newBuilder()
                .setPurging(PurgeSteps.isRemovingContent(view, request.getName()));
        ConfigHistory.listVersions(view, request.getName()).stream()
                .map(version -> version.summary().toBuilder().clearRelease().build())
                .filter(version -> request.getWithCandidates() || ConfigReleases.wasCurrent(version))
                .forEach(response::addVersions);
        return response.getVersionsCount() == 0 && !response.getPurging()
                ? new QueryResult.Refused(Errors.notFound(CONFIG.name(), request.getName()))
                : new QueryResult.Answered(response.build());
    }

    private static QueryResult getVersion(StoreView view, GetConfigVersionRequest request, Check check) {
        String name = request.getName();
        long revision = request.getRevision();
        long number = request.getVersion();
        check.id("name", name)
                .that(revision > 0 || number != 0, () -> Errors.notPositive("revision", revision))
                .that(
                        number == 0 || (number > 0 && revision == 0),
                        "version",
                        "a version number must be positive, and cannot be used with a revision",
                        "Specify one of them.");
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        List<Version> found = number > 0
                ? ConfigHistory.findByNumber(view, name, number)
                : Stream.ofNullable(ConfigHistory.findByRevision(view, name, revision))
                        .toList();
        if (found.size() != 1) {
            return new QueryResult.Refused(
                    number == 0 ? noSuchVersion(name, revision) : noSingleVersion(name, number, found));
        }
        Version version = found.getFirst();
        return version.content()
                .<QueryResult>map(config -> new QueryResult.Answered(
                        GetConfigVersionResponse.newBuilder()
                                .setEtag(Etags.etagOf(config.getMeta()))
                                .setVersion(version.summary())
                                .build(),
                        new EncodedRows(
                                GetConfigVersionResponse.getDescriptor().findFieldByName("config"),
                                List.of(new EncodedRows.Row(CONFIG.ref(name).key(), Bytes.of(config))))))
                .orElseGet(() -> new QueryResult.Refused(wasPurged(name, version.summary())));
    }

    static ErrorDetail wasPurged(String name, ConfigVersion version) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "the content of version " + version.getVersion() + " of config " + name + " was purged",
                "To see who purged it and why, run: omnirelay mesh audit list --kind config_purge --name " + name);
    }

    private static ErrorDetail noSingleVersion(String name, long number, List<Version> found) {
        String hint = "To list the versions, run: omnirelay mesh config history " + name;
        return found.isEmpty()
                ? Errors.of(
                        ErrorCode.NOT_FOUND,
                        "version " + number + " is not in the retained history of config " + name,
                        hint)
                : Errors.invalid(
                        "version",
                        "config " + name + " was created again or restored, so it has a version " + number
                                + " at each of the revisions "
                                + found.stream()
                                        .map(each -> each.summary().getRevision())
                                        .toList(),
                        "Specify the revision instead. " + hint);
    }

    static ErrorDetail noSuchVersion(String name, long revision) {
        return Errors.of(
                ErrorCode.NOT_FOUND,
                "config " + name + " has no version at revision " + revision + ", or that version is no longer kept",
                "To list the revisions, run: omnirelay mesh config history " + name);
    }

    private static QueryResult get(StoreView view, GetConfigRequest request, Check check) {
        check.optionalId("name", request.getName());
        return RecordLookup.respond(
                view, check, () -> CONFIG.refOrDefault(request.getName()), GetConfigResponse.getDefaultInstance());
    }

    private static QueryResult list(StoreView view, ListConfigRequest request, Check check, ReadMemory memory) {
        Predicate<ConfigDocument> filter = parseFilter(request, check);
        Sorting<ConfigDocument> sorting = Sorting.parse(request.getOrderBy(), SORT_FIELDS, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        return new RecordList<>(
                        CONFIG,
                        Range.ofRecordKind(RowKeys.CONFIG),
                        RecordList::noIndex,
                        Filters.isUnfiltered(request) ? Filters.all() : filter,
                        sorting)
                .respond(view, request, request.getPage(), ListConfigResponse.newBuilder(), check, memory);
    }

    public static Predicate<ConfigDocument> parseFilter(ListConfigRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        LabelSelector selector = LabelSelector.parse("labelSelector", request.getLabelSelector(), check);
        ConfigReleaseState state = request.getReleaseState();
        check.knownOrUnset("releaseState", state);
        return config -> Filters.containsIgnoringCase(search, config.getName())
                && (state == ConfigReleaseState.CONFIG_RELEASE_STATE_UNSPECIFIED
                        || EncodedDocuments.releaseOf(config).getState() == state)
                && selector.matches(config.getMeta().getLabelsMap());
    }
}
