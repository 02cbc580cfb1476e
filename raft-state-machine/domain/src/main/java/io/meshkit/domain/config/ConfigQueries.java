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
                .map(ConfigHistory.Version::summary)
                .filter(version -> request.getWithCandidates() || ConfigReleases.wasCurrent(version))
                .forEach(response::addVersions);
        return response.getVersionsCount() == 0 && !response.getPurging()
                ? new QueryResult.Refused(Errors.notFound(CONFIG.name(), request.getName()))
                : new QueryResult.Answered(response.build());
    }

    private static QueryResult getVersion(StoreView view, GetConfigVersionRequest request, Check check) {
        long revision = request.getRevision();
        check.id("name", request.getName()).that(revision > 0, () -> Errors.notPositive("revision", revision));
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        ConfigDocument config = ConfigHistory.getAtRevision(view, request.getName(), revision);
        if (config == null) {
            return new QueryResult.Refused(noSuchVersion(request.getName(), revision));
        }
        if (!EncodedDocuments.hasContent(config)) {
            return new QueryResult.Refused(Errors.of(
                    ErrorCode.NOT_FOUND,
                    "the content of version " + config.getMeta().getVersion() + " of config " + request.getName()
                            + " was purged",
                    "To see who purged it and why, run: omnirelay mesh audit list --kind config_purge --name "
                            + request.getName()));
        }
        return new QueryResult.Answered(
                GetConfigVersionResponse.newBuilder()
                        .setEtag(Etags.etagOf(config.getMeta()))
                        .build(),
                new EncodedRows(
                        GetConfigVersionResponse.getDescriptor().findFieldByName("config"),
                        List.of(new EncodedRows.Row(
                                CONFIG.ref(request.getName()).key(), Bytes.of(config)))));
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
        return config -> Filters.containsIgnoringCase(search, config.getName())
                && selector.matches(config.getMeta().getLabelsMap());
    }
}
