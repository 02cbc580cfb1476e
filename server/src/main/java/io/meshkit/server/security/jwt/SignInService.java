package io.meshkit.server.security.jwt;

import com.nimbusds.oauth2.sdk.ParseException;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.DescribeSignInRequest;
import io.meshkit.v1.DescribeSignInResponse;
import io.meshkit.v1.EndSignInRequest;
import io.meshkit.v1.EndSignInResponse;
import io.meshkit.v1.FinishDeviceSignInRequest;
import io.meshkit.v1.FinishDeviceSignInResponse;
import io.meshkit.v1.FinishSignInRequest;
import io.meshkit.v1.RefreshSignInRequest;
import io.meshkit.v1.SignInServiceGrpc;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.StartDeviceSignInRequest;
import io.meshkit.v1.StartDeviceSignInResponse;
import io.meshkit.v1.StartSignInRequest;
import io.meshkit.v1.StartSignInResponse;
import io.omnirelay.transport.GrpcErrors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the calls of {@code sign_in.proto}, which need no credential. Thread-safe; blocks. */
public final class SignInService implements SignInServiceGrpc.AsyncService {
    /** Limits what callers without a credential can have waiting for the provider. One host gets half of it. */
    private static final int CONCURRENT_STEPS_MAX = 8;

    private static final Context.Key<Object> HOST = Context.key("sign-in-host");

    private interface Step<R> {
        R take(OidcFlows flows) throws IOException, InterruptedException, ParseException;
    }

    private final @Nullable OidcFlows flows;
    private final DescribeSignInResponse description;

    /** The host of each step that is running. Guarded by this. */
    private final List<Object> runningSteps = new ArrayList<>();

    /** @param flows null if no issuer has a client id */
    public SignInService(@Nullable OidcFlows flows, ServerConfig config) {
        this.flows = flows;
        DescribeSignInResponse.Builder registry = DescribeSignInResponse.newBuilder()
                .setClusterId(config.clusterId().toString())
                .setClusterName(config.clusterName());
        this.description = (flows == null ? registry : registry.setIssuer(flows.issuer())).build();
    }

    public ServerServiceDefinition bind() {
        return ServerInterceptors.intercept(SignInServiceGrpc.bindService(this), new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                Object host =
                        remote instanceof InetSocketAddress address ? address.getAddress() : String.valueOf(remote);
                return Contexts.interceptCall(Context.current().withValue(HOST, host), call, headers, next);
            }
        });
    }

    @Override
    public void describeSignIn(DescribeSignInRequest request, StreamObserver<DescribeSignInResponse> observer) {
        observer.onNext(description);
        observer.onCompleted();
    }

    @Override
    public void startSignIn(StartSignInRequest request, StreamObserver<StartSignInResponse> observer) {
        respond(observer, provider -> provider.start(request));
    }

    @Override
    public void finishSignIn(FinishSignInRequest request, StreamObserver<SignInTokens> observer) {
        respond(observer, provider -> provider.finish(request));
    }

    @Override
    public void startDeviceSignIn(
            StartDeviceSignInRequest request, StreamObserver<StartDeviceSignInResponse> observer) {
        respond(observer, provider -> provider.startDevice(request));
    }

    @Override
    public void finishDeviceSignIn(
            FinishDeviceSignInRequest request, StreamObserver<FinishDeviceSignInResponse> observer) {
        respond(observer, provider -> provider.finishDevice(request));
    }

    @Override
    public void refreshSignIn(RefreshSignInRequest request, StreamObserver<SignInTokens> observer) {
        respond(observer, provider -> provider.refresh(request));
    }

    @Override
    public void endSignIn(EndSignInRequest request, StreamObserver<EndSignInResponse> observer) {
        respond(observer, provider -> provider.end(request));
    }

    private <R> void respond(StreamObserver<R> observer, Step<R> step) {
        // With a cancel handler set, responding to a cancelled call does not throw.
        ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(() -> {});
        try {
            observer.onNext(take(step));
            observer.onCompleted();
        } catch (RegistryException e) {
            observer.onError(GrpcErrors.toGrpc(e));
        }
    }

    private <R> R take(Step<R> step) {
        if (flows == null) {
            throw RegistryException.precondition(
                    "this registry has no provider at which people can sign in",
                    "Have an administrator set an issuer and its client-id in the authentication settings of every"
                            + " node, or request a credential from them.");
        }
        Object host = Objects.requireNonNull(HOST.get());
        if (!tryBegin(host)) {
            throw RegistryException.of(
                    ErrorCode.OVERLOADED,
                    "too many sign-ins are waiting for " + flows.issuer(),
                    "Try again in a few seconds.");
        }
        try {
            return step.take(flows);
        } catch (IllegalArgumentException e) {
            // The library's message may quote a secret.
            throw RegistryException.invalid(
                    "a value of the request is missing or invalid",
                    "Sign in with the console, or with an omnirelay of the nodes' version.");
        } catch (IOException | ParseException e) {
            throw flows.errors().unavailable(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw flows.errors().unavailable("the node is stopping");
        } finally {
            end(host);
        }
    }

    private synchronized boolean tryBegin(Object host) {
        return runningSteps.size() < CONCURRENT_STEPS_MAX
                && Collections.frequency(runningSteps, host) < CONCURRENT_STEPS_MAX / 2
                && runningSteps.add(host);
    }

    private synchronized void end(Object host) {
        runningSteps.remove(host);
    }
}
