package io.meshkit.client;

/**
 * Manages how workloads (application processes) obtain client certificates: the join tokens that they exchange for
 * certificates with a {@link Joiner}, the issued certificates, and the policies that limit them. Obtain it from
 * {@link MeshKitClient#bootstrap()}.
 */
public class BootstrapApi extends BootstrapMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected BootstrapApi() {
        this(TestFakes.CLIENT);
    }

    BootstrapApi(MeshKitClient client) {
        super(client);
    }
}
