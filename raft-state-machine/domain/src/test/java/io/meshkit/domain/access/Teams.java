package io.meshkit.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;

/** Sets up registries that several teams share. */
final class Teams {
    private Teams() {}

    /** @param isFinalized false for the level of the last release */
    static Registry registry(boolean isFinalized) {
        Registry registry = new Registry();
        registry.apply(Commands.wrapAsSystem(
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(isFinalized ? FeatureLevel.NEWEST : FeatureLevel.REFERENCES - 1)
                        .setVersion("9.9")
                        .build(),
                "meshkit:upkeep"));
        registry.seedAccess();
        return registry;
    }

    static Caller caller(String principal) {
        return new Caller(principal, Credential.newBuilder().setMethod("test").build());
    }

    static void grant(Registry registry, Caller caller, Binding.Builder binding) {
        must(
                registry,
                Registry.ROOT,
                GrantAccessRequest.newBuilder()
                        .setBinding(binding.setPrincipal(caller.principal()))
                        .setForce(true)
                        .build());
    }

    static Registry.Answer must(Registry registry, Caller caller, Message request) {
        Registry.Answer answer = registry.mutate(caller, request);
        assertThat(answer.error()).as(request.toString()).isNull();
        return answer;
    }

    /** Null if the request was accepted. */
    static ErrorCode code(Registry.Answer answer) {
        return answer.isRejected() ? answer.code() : null;
    }
}
