package io.meshkit.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The codes and messages of failures that no node has sent. */
class FailuresTest {
    private final NodeChannel node = new FakeCalls("a").regions().home().nodes().get(0);

    private Failure failure(Throwable cause) {
        return Failures.fromStatus(Status.UNAVAILABLE.withCause(cause), null, node);
    }

    @Test
    void timeout_namesTheNode_andOmitsTheInternalsOfGrpc() {
        Status status = Status.DEADLINE_EXCEEDED.withDescription("Name resolution delay 0.0 seconds. [closed=[]]");

        assertThat(Failures.fromStatus(status, null, node).detail().getMessage())
                .isEqualTo("node " + node.endpoint() + ": the request timed out");
    }

    @Test
    void failureInTheClient_reportsItsCause() {
        Status status = Status.CANCELLED.withCause(new IllegalStateException("cannot encode"));

        assertThat(Failures.fromStatus(status, null, node).detail().getHint())
                .isEqualTo("The cause is in the client: java.lang.IllegalStateException: cannot encode");
    }

    @Test
    void unknownOutcome_suggestsTheRequestIdOnce_andOnlyIfThereIsOne() {
        Failure timeout = Failures.responseTimeout(node);
        var advised = timeout.detail().toBuilder().setHint("Any advice.").build();

        assertThat(CallErrors.withUnknownOutcomeHint(advised, new Failure(advised, true, true), "r-1")
                        .getHint())
                .isEqualTo("The request id is r-1. Any advice.");
        assertThat(CallErrors.withUnknownOutcomeHint(timeout.detail(), timeout, "r-1")
                        .getHint())
                .contains("retry with request id r-1.");
        assertThat(CallErrors.withUnknownOutcomeHint(timeout.detail(), timeout, "")
                        .getHint())
                .contains("may have been applied")
                .doesNotContain("request id");
    }

    @ParameterizedTest
    @CsvSource({
        "Connection refused: /127.0.0.1:1, connection refused",
        "finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:1, connection refused",
        "finishConnect(..) failed with error(-111): Connexion refusée: /127.0.0.1:1, connexion refusée",
        "Connection refused: getsockopt: localhost/[0:0:0:0:0:0:0:1]:1, connection refused",
        "connection timed out after 500 ms: /127.0.0.1:1, connection timed out after 500 ms"
    })
    void failedConnection_reportsOnlyTheReason_inAnyLanguage(String message, String reason) {
        Failure failure = failure(new ConnectException(message));

        assertThat(failure.detail().getMessage()).endsWith(": " + reason);
    }

    @Test
    void handshakeThatTimesOut_isAnOutage() {
        Failure failure = failure(new SslHandshakeTimeoutException("handshake timed out after 10000ms"));

        assertThat(failure.code()).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(failure.mayHaveBeenSent()).isFalse();
    }

    @Test
    void certificateThatIsRejectedAfterTheHandshake_isACredentialError() {
        Failure failure = failure(new SSLException("OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_EXPIRED"));

        assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(failure.mayHaveBeenSent()).isFalse();
    }

    @Test
    void handshakeThatIsRefused_isACredentialError() {
        assertThat(failure(new SSLHandshakeException("unknown_ca")).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
    }
}
