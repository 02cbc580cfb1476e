package io.meshkit.client;

/**
 * What the fakes of users' tests rest on: a client without a registry. Of it, and of the façades that a test makes without
 * a client, only what is overridden answers.
 */
final class Fake {
    static final MeshKitClient CLIENT = new MeshKitClient();

    private Fake() {}

    static UnsupportedOperationException unanswered(String method) {
        return new UnsupportedOperationException(
                "this fake has no answer to " + method + ": override the method that calls it");
    }
}
