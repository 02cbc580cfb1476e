package io.meshkit.client;

/** Manages quotas, which limit the number of shards in a namespace. {@link QuorumApi#capacity()} shows their usage. */
public class QuotasApi extends QuotasMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected QuotasApi() {
        this(TestFakes.CLIENT);
    }

    QuotasApi(MeshKitClient client) {
        super(client);
    }
}
