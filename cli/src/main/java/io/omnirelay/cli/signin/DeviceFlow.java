package io.omnirelay.cli.signin;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FinishDeviceSignInRequest;
import io.meshkit.v1.FinishDeviceSignInResponse;
import io.meshkit.v1.SignInServiceGrpc;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.StartDeviceSignInRequest;
import io.meshkit.v1.StartDeviceSignInResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Signs in with a code that the person enters on another device (RFC 8628). */
public final class DeviceFlow {
    /** RFC 8628, section 3.5. */
    private static final long SLOW_DOWN_SECONDS = 5;

    private DeviceFlow() {}

    /**
     * Returns the tokens.
     *
     * @param logouts after the last of these, the person must have entered their password
     * @param showCode receives the address that the person must open, and the code to enter there
     */
    public static SignInTokens run(SignInClient client, Optional<Logouts> logouts, BiConsumer<String, String> showCode)
            throws InterruptedException {
        StartDeviceSignInRequest.Builder start = StartDeviceSignInRequest.newBuilder();
        logouts.ifPresent(all -> start.setMaxAge(all.asOfNow().getAge()));
        StartDeviceSignInResponse started = client.take(SignInServiceGrpc.getStartDeviceSignInMethod(), start.build());
        showCode.accept(SignInClient.requireAddress(started.getUrl()), started.getUserCode());
        FinishDeviceSignInRequest.Builder poll =
                FinishDeviceSignInRequest.newBuilder().setFlow(started.getFlow());
        long intervalSeconds = Math.max(1, started.getInterval().getSeconds());
        Instant end = Instant.now().plusSeconds(started.getLifetime().getSeconds());
        RegistryException outage = null;
        while (Instant.now().isBefore(end)) {
            Thread.sleep(Duration.ofSeconds(intervalSeconds));
            logouts.map(Logouts::asOfNow).ifPresent(poll::setLastLogout);
            try {
                FinishDeviceSignInResponse response =
                        client.take(SignInServiceGrpc.getFinishDeviceSignInMethod(), poll.build());
                if (response.hasTokens()) {
                    return response.getTokens();
                }
                outage = null;
                intervalSeconds += response.getSlowDown() ? SLOW_DOWN_SECONDS : 0;
            } catch (RegistryException e) {
                if (!e.code().retryable()) {
                    throw e;
                }
                outage = e;
                intervalSeconds += SLOW_DOWN_SECONDS;
            }
        }
        throw outage != null
                ? outage
                : RegistryException.of(
                        ErrorCode.UNAUTHENTICATED,
                        "the code has expired",
                        "Get a new one with: omnirelay login --device");
    }
}
