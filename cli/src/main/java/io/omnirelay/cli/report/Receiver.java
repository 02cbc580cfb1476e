package io.omnirelay.cli.report;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.NotifyTargets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A webhook or mail server to which the probe agent and chaos runs send notifications. Its {@code toString} identifies
 * it without revealing a secret.
 */
public interface Receiver {
    Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * A notification.
     *
     * @param details the same information as structured data, for webhooks
     */
    record Notice(String subject, List<String> lines, Message details) {}

    void send(Notice notice) throws IOException, InterruptedException;

    /**
     * Creates the receivers of a {@code notify} section.
     *
     * @param file the configuration file, against which relative paths are resolved
     * @throws RegistryException INVALID_REQUEST if a receiver is malformed
     */
    static List<Receiver> createAll(NotifyTargets targets, Path file) {
        try {
            List<Receiver> receivers = new ArrayList<>(
                    targets.getWebhooksList().stream().map(Webhook::new).toList());
            if (targets.hasMail()) {
                receivers.add(new Mail(targets.getMail(), file));
            }
            return receivers;
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalid(
                    file + ": notify." + e.getMessage(), "For an example, see docs/operations/monitoring.md");
        }
    }
}
