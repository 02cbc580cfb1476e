package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.RoleKind.ROLE;
import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GetBindingResponse;
import io.meshkit.v1.GetRoleRequest;
import io.meshkit.v1.GetRoleResponse;
import io.meshkit.v1.GetTokenRequest;
import io.meshkit.v1.GetTokenResponse;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListBindingsResponse;
import io.meshkit.v1.ListRolesRequest;
import io.meshkit.v1.ListRolesResponse;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.Role;
import java.util.List;
import java.util.function.Predicate;

/**
 * Serves the Get and List RPCs for the records of access control: roles, role bindings and bearer tokens. In a List
 * request, an empty filter field matches every record. No response contains the hash of a token's secret.
 */
public final class AccessQueries {
    private AccessQueries() {}

    static List<QueryHandler<?>> roleQueries() {
        return List.of(
                RecordLookup.byId(
                        ROLE, GetRoleRequest.getDefaultInstance(), "name", GetRoleResponse.getDefaultInstance()),
                new QueryHandler<>(ListRolesRequest.getDefaultInstance(), AccessQueries::listRoles));
    }

    static List<QueryHandler<?>> bindingQueries() {
        return List.of(
                RecordLookup.byId(
                        BINDING, GetBindingRequest.getDefaultInstance(), "id", GetBindingResponse.getDefaultInstance()),
                new QueryHandler<>(ListBindingsRequest.getDefaultInstance(), AccessQueries::listBindings));
    }

    static List<QueryHandler<?>> tokenQueries() {
        return List.of(
                RecordLookup.byId(
                        TOKEN, GetTokenRequest.getDefaultInstance(), "id", GetTokenResponse.getDefaultInstance()),
                new QueryHandler<>(ListTokensRequest.getDefaultInstance(), AccessQueries::listTokens));
    }

    private static QueryResult listRoles(StoreView view, ListRolesRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<Role> filter = role -> Filters.containsIgnoringCase(search, role.getName());
        return RecordList.of(ROLE, filter)
                .respond(view, request, request.getPage(), ListRolesResponse.newBuilder(), check);
    }

    private static QueryResult listBindings(StoreView view, ListBindingsRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<Binding> filter = binding -> Filters.equal(request.getPrincipal(), binding.getPrincipal())
                && Filters.equal(request.getGroup(), binding.getGroup())
                && Filters.equal(request.getRole(), binding.getRole())
                && Filters.containsIgnoringCase(search, binding.getId());
        return RecordList.of(BINDING, filter)
                .respond(view, request, request.getPage(), ListBindingsResponse.newBuilder(), check);
    }

    private static QueryResult listTokens(StoreView view, ListTokensRequest request, Check check) {
        String search = Filters.parseSearch(request.getSearch(), check);
        Predicate<AccessToken> filter = token -> Filters.equal(request.getPrincipal(), token.getPrincipal())
                && Filters.equal(request.getBatchId(), token.getBatchId())
                && (!request.hasExpiresBefore()
                        || TokenKind.expiresAtMs(token) < Times.unixMs(request.getExpiresBefore()))
                && (!request.hasExpiresAfter()
                        || TokenKind.expiresAtMs(token) >= Times.unixMs(request.getExpiresAfter()))
                && Filters.containsIgnoringCase(search, token.getId())
                && (!request.hasUnusedSince() || isUnused(view, token, Times.unixMs(request.getUnusedSince())));
        return RecordList.of(TOKEN, filter)
                .respond(view, request, request.getPage(), ListTokensResponse.newBuilder(), check);
    }

    /** Returns true if the token has been neither used nor changed since that time. */
    private static boolean isUnused(StoreView view, AccessToken token, long sinceMs) {
        return Times.unixMs(token.getMeta().getUpdatedAt()) < sinceMs
                && TokenKind.lastUsedMs(view, token.getId()) < sinceMs;
    }
}
