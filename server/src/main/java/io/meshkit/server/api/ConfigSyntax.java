package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.TransactRequest;
import io.omnirelay.internal.config.ConfigTrees;

/**
 * Checks the syntax of a text config document, such as YAML, on the node that receives the write, before it enters the
 * Raft log. The state machine cannot do this check: members on different releases may parse a text differently, and
 * their states would diverge.
 */
final class ConfigSyntax {
    private ConfigSyntax() {}

    /**
     * Checks the config texts in the request.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if one is malformed
     */
    static void check(Message request) {
        if (request instanceof PutConfigRequest put && put.hasText()) {
            ConfigTrees.check(put.getName(), put.getText());
        } else if (request instanceof ReleaseConfigRequest release && release.hasText()) {
            ConfigTrees.check(release.getName(), release.getText());
        } else if (request instanceof TransactRequest transaction) {
            transaction.getOperationsList().forEach(operation -> check(operation.getPutConfig()));
        }
    }
}
