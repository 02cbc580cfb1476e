package io.omnirelay.cli.signin;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.DescribeSignInRequest;
import io.meshkit.v1.DescribeSignInResponse;
import io.meshkit.v1.EndSignInRequest;
import io.meshkit.v1.SignInServiceGrpc;
import java.time.Duration;

/** Calls the registry's SignInService, without a credential. */
public final class SignInClient implements AutoCloseable {
    /** Longer than a node waits for the provider. */
    private static final CallSettings STEP = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(40));

    private final MeshKitClient client;

    public SignInClient(ClientContext context) {
        client = new ClientContext("", "", context.endpoints(), context.ca(), null, null, null, context.transport())
                .toBuilder()
                        // A session, and finding the primary region, need a credential.
                        .sessions(false)
                        .followPrimary(false)
                        .build();
    }

    public DescribeSignInResponse describe() {
        return client.call(
                SignInServiceGrpc.getDescribeSignInMethod(),
                DescribeSignInRequest.getDefaultInstance(),
                CallSettings.DEFAULT);
    }

    <Q extends Message, R extends Message> R take(MethodDescriptor<Q, R> step, Q request) {
        return client.call(step, request, STEP);
    }

    /** Has the provider revoke a refresh token. Returns why it has not, or an empty text. */
    public String revoke(String refreshToken) {
        try {
            var unused = describe();
            return take(
                                    SignInServiceGrpc.getEndSignInMethod(),
                                    EndSignInRequest.newBuilder()
                                            .setRefreshToken(refreshToken)
                                            .build())
                            .getRevoked()
                    ? ""
                    : "the provider does not offer that, or has refused it";
        } catch (RegistryException e) {
            return e.detail().getMessage();
        }
    }

    /** Returns the address that the person must open. The system would start a program for another kind of URL. */
    static String requireAddress(String url) {
        if (!url.matches("https?://[!-~]+")) {
            throw RegistryException.precondition(
                    "the provider's address for signing in is not that of a web page",
                    "Have an administrator check the issuer in the nodes' authentication settings.");
        }
        return url;
    }

    @Override
    public void close() {
        client.close();
    }
}
