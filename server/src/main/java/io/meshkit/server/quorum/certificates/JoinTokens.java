package io.meshkit.server.quorum.certificates;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.JoinTokenText;
import io.meshkit.server.security.access.TokenText;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueJoinTokenResponse;
import java.security.SecureRandom;

/**
 * Prepares IssueJoinToken requests for the Raft log. A join token is a secret that a new workload or member exchanges
 * for a certificate. This class generates the secret, puts only its hash and the expanded SPIFFE id into the request,
 * and adds the secret to the response once the token is stored. Thread-safe.
 */
public final class JoinTokens {
    private final SecureRandom random;
    private final String trustDomain;
    private final TrustFile serverTrust;
    private final MemberAuthority memberAuthority;

    /** @param trustDomain the trust domain of this quorum's SPIFFE ids */
    public JoinTokens(SecureRandom random, String trustDomain, TrustFile serverTrust, MemberAuthority memberAuthority) {
        this.random = random;
        this.trustDomain = trustDomain;
        this.serverTrust = serverTrust;
        this.memberAuthority = memberAuthority;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.before(IssueJoinTokenRequest.class, (request, _) -> issue(request));
    }

    private PreprocessedRequest issue(IssueJoinTokenRequest request) {
        if (!request.getTokenId().isEmpty() || !request.getSecretSha256().isEmpty()) {
            throw RegistryException.invalidField(
                    "tokenId",
                    "the request must not set tokenId or secretSha256",
                    "Omit both fields. The registry generates them.");
        }
        // A token for a new quorum member must not name the id of a current member.
        if (request.hasMember()) {
            memberAuthority.requireNew(request.getMember().getNode());
        }
        String spiffeId = request.hasMember() && request.getSpiffeId().isEmpty()
                ? SpiffePaths.memberPath(request.getMember().getNode())
                : request.getSpiffeId();
        TokenText.GeneratedToken token = JoinTokenText.generate(random, serverTrust.anchorSha256());
        Message preparedRequest = request.toBuilder()
                .setSpiffeId(SpiffePaths.expand(trustDomain, spiffeId))
                .setTokenId(token.id())
                .setSecretSha256(token.sha256())
                .build();
        return new PreprocessedRequest(preparedRequest, response -> {
            IssueJoinTokenResponse tokenResponse = (IssueJoinTokenResponse) response;
            // For a retry, the response describes the token of the first attempt, whose secret this node does not have.
            boolean isThisAttempt = tokenResponse.getJoinToken().getId().equals(token.id())
                    && !tokenResponse.getResult().getDryRun();
            return isThisAttempt
                    ? tokenResponse.toBuilder().setSecret(token.text()).build()
                    : tokenResponse;
        });
    }
}
