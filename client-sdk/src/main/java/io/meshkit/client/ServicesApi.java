package io.meshkit.client;

/**
 * Manages services, which are the names that xDS, DNS and the SDK resolve to sets of peers (service instances). Obtain
 * it from {@link MeshKitClient#services()}. For cached lookups, use {@link ServiceCache}.
 */
public class ServicesApi extends ServicesMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected ServicesApi() {
        this(TestFakes.CLIENT);
    }

    ServicesApi(MeshKitClient client) {
        super(client);
    }
}
