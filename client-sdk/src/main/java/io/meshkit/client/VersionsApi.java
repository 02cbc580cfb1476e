package io.meshkit.client;

/**
 * Reports which software and protocol versions the registered peers (service instances) support, for example to follow
 * a rollout. Obtain it from {@link MeshKitClient#versions()}.
 */
public class VersionsApi extends VersionsMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected VersionsApi() {
        this(TestFakes.CLIENT);
    }

    VersionsApi(MeshKitClient client) {
        super(client);
    }
}
