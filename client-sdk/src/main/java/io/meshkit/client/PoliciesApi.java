package io.meshkit.client;

import io.meshkit.v1.MutationOptions;

/**
 * Manages policies, which require a reason, a change ticket or approvals for certain mutations, and the approvals
 * themselves. To use an approval, repeat the mutation unchanged with the approval's id in {@link MutationOptions}.
 */
public class PoliciesApi extends PoliciesMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected PoliciesApi() {
        this(TestFakes.CLIENT);
    }

    PoliciesApi(MeshKitClient client) {
        super(client);
    }
}
