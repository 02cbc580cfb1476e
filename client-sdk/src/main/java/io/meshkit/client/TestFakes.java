package io.meshkit.client;

/**
 * Supports the test fakes that applications create by subclassing {@link MeshKitClient} or a façade such as
 * {@link PeersApi}. They delegate to a client without endpoints, so every method that the test does not override throws
 * {@link UnsupportedOperationException}.
 */
final class TestFakes {
    /** The client without endpoints to which fake façades delegate. */
    static final MeshKitClient CLIENT = new MeshKitClient();

    private TestFakes() {}

    static UnsupportedOperationException notOverridden(String method) {
        return new UnsupportedOperationException(
                "this fake does not implement " + method + "; override the method that calls it");
    }
}
