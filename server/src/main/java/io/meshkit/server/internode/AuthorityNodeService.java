package io.meshkit.server.internode;

import static io.meshkit.server.internode.UnaryCalls.respond;

import io.grpc.stub.StreamObserver;
import io.meshkit.internal.v1.AuthorityNodeServiceGrpc;
import io.meshkit.internal.v1.FetchIssuingKeyRequest;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.internal.v1.ReportAuthoritiesRequest;
import io.meshkit.server.bootstrap.Authorities;
import io.meshkit.v1.MemberAuthorities;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The member-to-member gRPC service through which members compare their certificate authorities (CAs) and exchange CA
 * signing keys. It delegates to {@link Authorities}; {@link NodeGate} admits only members. Thread-safe.
 */
public final class AuthorityNodeService extends AuthorityNodeServiceGrpc.AuthorityNodeServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorityNodeService.class);

    private final Authorities authorities;

    public AuthorityNodeService(Authorities authorities) {
        this.authorities = authorities;
    }

    @Override
    public void report(ReportAuthoritiesRequest request, StreamObserver<MemberAuthorities> observer) {
        // Reports which CAs this member trusts and uses.
        respond(observer, () -> authorities.report(request.getSynchronize()));
    }

    @Override
    public void fetchKey(FetchIssuingKeyRequest request, StreamObserver<IssuingKey> observer) {
        respond(observer, () -> {
            IssuingKey key = authorities.share(request.getKind());
            LOG.info("Shared the issuing key of kind {} with {}", request.getKind(), NodeGate.CALLER.get());
            return key;
        });
    }

    @Override
    public void storeKey(IssuingKey request, StreamObserver<MemberAuthorities> observer) {
        respond(observer, () -> authorities.store(request));
    }
}
