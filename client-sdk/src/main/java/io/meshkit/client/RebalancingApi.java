package io.meshkit.client;

/**
 * Manages the rebalancing of shards across their owners. A policy controls how a namespace's shards are distributed,
 * and a plan is a set of moves. Obtain it from {@link MeshKitClient#rebalancing()}.
 */
public class RebalancingApi extends RebalancingMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected RebalancingApi() {
        this(TestFakes.CLIENT);
    }

    RebalancingApi(MeshKitClient client) {
        super(client);
    }
}
