package io.meshkit.client;

/**
 * Reads the audit history, which records who changed what, when and why. Obtain it from {@link MeshKitClient#audit()}.
 */
public class AuditApi extends AuditMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected AuditApi() {
        this(TestFakes.CLIENT);
    }

    AuditApi(MeshKitClient client) {
        super(client);
    }
}
