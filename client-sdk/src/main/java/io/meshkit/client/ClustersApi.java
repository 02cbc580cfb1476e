package io.meshkit.client;

/**
 * Manages clusters, which are groups of peers (service instances) in one region, and the failover between them. Obtain
 * it from {@link MeshKitClient#clusters()}.
 */
public class ClustersApi extends ClustersMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ClustersApi() {
        this(TestFakes.CLIENT);
    }

    ClustersApi(MeshKitClient client) {
        super(client);
    }
}
