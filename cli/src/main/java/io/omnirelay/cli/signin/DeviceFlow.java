package io.omnirelay.cli.signin;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiConsumer;

/** Signs in with a code that the person enters on another device (RFC 8628). */
public final class DeviceFlow {
    /** RFC 8628, section 3.5. */
    private static final long SLOW_DOWN_SECONDS = 5;

    private DeviceFlow() {}

    /**
     * Returns the tokens.
     *
     * @param showCode receives the address that the person must open, and the code to enter there
     */
    public static Map<String, String> run(SignInClient client, BiConsumer<String, String> showCode)
            throws InterruptedException {
        Map<String, String> flow = client.take("start-device", Map.of());
        showCode.accept(SignInClient.requireAddress(flow), SignInClient.require(flow, "userCode"));
        Map<String, String> code = Map.of("deviceCode", SignInClient.require(flow, "deviceCode"));
        long intervalSeconds = Math.max(1, Long.parseLong(SignInClient.require(flow, "intervalSeconds")));
        Instant end = Instant.now().plusSeconds(Long.parseLong(SignInClient.require(flow, "lifetimeSeconds")));
        while (Instant.now().isBefore(end)) {
            Thread.sleep(Duration.ofSeconds(intervalSeconds));
            Map<String, String> response = client.take("finish-device", code);
            if (response.containsKey("token")) {
                return response;
            }
            if (Boolean.parseBoolean(response.get("slowDown"))) {
                intervalSeconds += SLOW_DOWN_SECONDS;
            }
        }
        throw RegistryException.of(
                ErrorCode.UNAUTHENTICATED, "the code has expired", "Get a new one with: omnirelay login --device");
    }
}
