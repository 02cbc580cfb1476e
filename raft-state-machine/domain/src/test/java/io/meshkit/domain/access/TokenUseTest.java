package io.meshkit.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.GetTokenRequest;
import io.meshkit.v1.GetTokenResponse;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.ListTokensResponse;
import io.meshkit.v1.RecordTokenUseRequest;
import io.meshkit.v1.RecordTokenUseRequest.TokenUse;
import io.meshkit.v1.RevokeTokenRequest;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenUseTest {
    private static final long HOUR_MS = 3_600_000;

    private final Registry registry = new Registry().atNewestLevel();

    @BeforeEach
    void issue() {
        registry.seedAccess();
        issue("t-1");
        issue("t-2");
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void issue(String id) {
        assertThat(registry.mutate(
                                Registry.ROOT,
                                IssueTokenRequest.newBuilder()
                                        .setPrincipal("ci")
                                        .setTokenId(id)
                                        .setSecretSha256(ByteString.copyFrom(new byte[32]))
                                        .build())
                        .error())
                .isNull();
    }

    private static RecordTokenUseRequest used(String id, long agoMs) {
        return RecordTokenUseRequest.newBuilder()
                .addUses(TokenUse.newBuilder().setTokenId(id).setAgoMs(agoMs))
                .build();
    }

    private Registry.Answer record(RecordTokenUseRequest request) {
        return registry.apply(Commands.wrapAsSystem(request, "meshkit:tokens"));
    }

    private AccessToken token(String id) {
        return registry.query(GetTokenRequest.newBuilder().setId(id).build(), GetTokenResponse.class)
                .getToken();
    }

    private List<String> listed(ListTokensRequest.Builder request) {
        return registry.query(request.build(), ListTokensResponse.class).getTokensList().stream()
                .map(AccessToken::getId)
                .toList();
    }

    @Test
    void use_showsInAnswers_andMakesNoRevision() {
        AccessToken before = token("t-1");
        int entries = registry.journal.size();
        long revision = StateMeta.revision(registry.store);
        registry.nowMs += HOUR_MS;

        assertThat(record(used("t-1", 1_000)).error()).isNull();

        AccessToken after = token("t-1");
        assertThat(after.getLastUsedAt()).isEqualTo(Times.timestamp(registry.nowMs - 1_000));
        assertThat(after.toBuilder().clearLastUsedAt().build()).isEqualTo(before);
        assertThat(token("t-2").hasLastUsedAt()).isFalse();
        assertThat(registry.query(ListTokensRequest.getDefaultInstance(), ListTokensResponse.class)
                        .getTokensList())
                .containsExactly(after, token("t-2"));
        assertThat(registry.journal).hasSize(entries);
        assertThat(StateMeta.revision(registry.store)).isEqualTo(revision);
    }

    @Test
    void use_ofBefore_orOfNoToken_changesNothing() {
        registry.nowMs += HOUR_MS;
        record(used("t-1", 0));
        AccessToken known = token("t-1");

        record(used("t-1", 5_000));
        record(used("t-gone", 0));

        assertThat(token("t-1")).isEqualTo(known);
        assertThat(TokenKind.lastUsedMs(registry.store, "t-gone")).isZero();
    }

    @Test
    void revoked_leavesNothing() {
        record(used("t-1", 0));
        assertThat(registry.mutate(
                                Registry.ROOT,
                                RevokeTokenRequest.newBuilder().setId("t-1").build())
                        .error())
                .isNull();
        assertThat(TokenKind.lastUsedMs(registry.store, "t-1")).isZero();
    }

    @Test
    void use_isForTheRegistryAloneToTell_inBoundedPieces() {
        assertThat(registry.mutate(Registry.ROOT, used("t-1", 0)).code()).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(record(RecordTokenUseRequest.getDefaultInstance()).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(record(used("t-1", -1)).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(record(used("", 0)).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(record(RecordTokenUseRequest.newBuilder()
                                .addAllUses(Collections.nCopies(
                                        DomainLimits.TOKEN_USES_PER_COMMAND_MAX + 1,
                                        used("t-1", 0).getUses(0)))
                                .build())
                        .code())
                .isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(token("t-1").hasLastUsedAt()).isFalse();
    }

    @Test
    void list_findsWhatNobodyNeeds_andWhatEndsSoon() {
        registry.nowMs += HOUR_MS;
        record(used("t-1", 0));
        issue("t-3");
        ListTokensRequest.Builder unused = ListTokensRequest.newBuilder();

        assertThat(listed(unused.setUnusedSince(Times.timestamp(registry.nowMs))))
                .containsExactly("t-2");
        assertThat(listed(unused.setUnusedSince(Times.timestamp(registry.nowMs + 1))))
                .containsExactly("t-1", "t-2", "t-3");

        long end = Times.unixMs(token("t-1").getExpiresAt());
        ListTokensRequest.Builder ending = ListTokensRequest.newBuilder();
        assertThat(listed(ending.setExpiresAfter(Times.timestamp(end)))).containsExactly("t-1", "t-2", "t-3");
        assertThat(listed(ending.setExpiresBefore(Times.timestamp(end + 1)))).containsExactly("t-1", "t-2");
        assertThat(listed(ending.setExpiresAfter(Times.timestamp(end + 1)))).isEmpty();
    }
}
