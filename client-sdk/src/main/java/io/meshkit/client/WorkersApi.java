package io.meshkit.client;

/**
 * Low-level access to workers, the processes that claim and release the shards of a namespace. Most applications should
 * use {@link MeshKitClient#own}, which makes these calls for them.
 */
public class WorkersApi extends WorkersMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected WorkersApi() {
        this(TestFakes.CLIENT);
    }

    WorkersApi(MeshKitClient client) {
        super(client);
    }
}
