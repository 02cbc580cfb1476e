package io.meshkit.client;

/**
 * Manages access control: roles (sets of permissions), the bindings that grant them, and bearer tokens. Obtain it from
 * {@link MeshKitClient#access()}.
 */
public class AccessApi extends AccessMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected AccessApi() {
        this(TestFakes.CLIENT);
    }

    AccessApi(MeshKitClient client) {
        super(client);
    }
}
