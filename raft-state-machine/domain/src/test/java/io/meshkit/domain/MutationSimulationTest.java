package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class MutationSimulationTest {
    private final Registry registry = new Registry().atNewestLevel();

    private static SimulateMutationsRequest.Builder of(Message... mutations) {
        SimulateMutationsRequest.Builder request = SimulateMutationsRequest.newBuilder();
        for (Message mutation : mutations) {
            request.addMutations(SimulatedMutation.newBuilder()
                    .setRpc(mutation.getDescriptorForType().getName().replace("Request", ""))
                    .setRequest(mutation.toByteString()));
        }
        return request;
    }

    private SimulateMutationsResponse simulate(SimulateMutationsRequest.Builder request) {
        return new RegistryStateMachine()
                .simulate(
                        registry.store,
                        request.build(),
                        Registry.ROOT,
                        mutation -> Commands.withRequestId(Commands.wrap(mutation, "alice"), "r"),
                        registry.nowMs,
                        ReadMemory.UNLIMITED)
                .build();
    }

    @Test
    void eachMutation_seesTheAcceptedOnesBeforeIt() {
        Message shard = Make.shard("n", "s", "p");

        assertThat(simulate(of(shard, Make.register("p"), shard, Make.deregister("p")))
                        .getRefusalsMap())
                .containsOnlyKeys(0, 3);
        assertThat(simulate(of(shard)).getRefusalsMap()).containsOnlyKeys(0);
    }

    @Test
    void chosenOrder_putsEachMutationAfterThoseThatItNeeds() {
        Message policy =
                Make.request("PutActionPolicy action_policy {id: 'p' verbs: 'UpsertShard' require_reason: true}");

        SimulateMutationsResponse response =
                simulate(of(policy, Make.shard("n", "s", "p"), Make.deleteShard("n", "s"), Make.register("p"))
                        .setChooseOrder(true));

        assertThat(response.getRefusalsMap()).isEmpty();
        assertThat(response.getRoundsList()).containsExactly(10, 1, 1, 0);
    }

    @Test
    void oversizedRequest_isRefusedAsAWhole() {
        assertThatThrownBy(() -> simulate(of(Make.register("p")).setReason("r".repeat(2_000))))
                .hasMessageContaining("reason");
        assertThatThrownBy(() -> simulate(
                        of(Collections.nCopies(10_001, Make.register("p")).toArray(Message[]::new))))
                .hasMessageContaining("10000");
    }

    @Test
    void numberOfRecords_isCheckedOnlyForAKindThatWasCreated() {
        assertThat(simulate(of(Make.register("p")).putAddedRecords("peer", 100_000))
                        .hasExceededLimit())
                .isFalse();
        assertThat(simulate(of(Make.register("p")).putAddedRecords("peer", 100_001))
                        .hasExceededLimit())
                .isTrue();
        assertThat(simulate(of(Make.register("p")).putAddedRecords("config", 100_001))
                        .hasExceededLimit())
                .isFalse();
    }

    @Test
    void otherRpcsAndMalformedRequests_areRefused() {
        assertThatThrownBy(() -> simulate(of(IssueTokenRequest.getDefaultInstance())))
                .hasMessageContaining("cannot be simulated");
        SimulatedMutation malformed = SimulatedMutation.newBuilder()
                .setRpc("PutConfig")
                .setRequest(ByteString.copyFromUtf8("{}"))
                .build();
        assertThatThrownBy(() -> simulate(of().addMutations(malformed)))
                .hasMessageContaining("not a request of PutConfig");
    }
}
