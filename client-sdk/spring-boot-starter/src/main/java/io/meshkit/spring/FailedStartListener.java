package io.meshkit.spring;

import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ReportConfigRequest;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** Rejects the candidates with which the application has failed to start. A release would otherwise see only a clean stop. */
final class FailedStartListener implements ApplicationListener<ApplicationFailedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(FailedStartListener.class);

    @Override
    public void onApplicationEvent(ApplicationFailedEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        if (context == null) {
            return;
        }
        // An exception's message may contain a secret.
        String reason = "the application failed to start: "
                + NestedExceptionUtils.getMostSpecificCause(event.getException())
                        .getClass()
                        .getName();
        for (ImportedDocument imported : ImportedDocument.findAllIn(context.getEnvironment())) {
            imported.candidateSource()
                    .ifPresent(registry ->
                            reject(imported.document(), registry, Binder.get(context.getEnvironment()), reason));
        }
    }

    /** A {@code ConfigReporter} would withdraw its report when the client is closed. */
    private static void reject(ConfigDocument candidate, MeshKitProperties registry, Binder binder, String reason) {
        ConfigReport.Builder report = ConfigReport.newBuilder()
                .setName(candidate.getName())
                .setInstance(PeerDescription.instanceIdentity(binder).name())
                .setAcceptsCandidates(true)
                .setReason(reason);
        report.getRejectedBuilder()
                .setRevision(candidate.getMeta().getModRevision())
                .setVersion(candidate.getMeta().getVersion());
        try (MeshKitClient client = ClientFactory.create(registry, Stream.of())) {
            var unused = client.call(
                    ConfigServiceGrpc.getReportConfigMethod(),
                    ReportConfigRequest.newBuilder().addReports(report).build(),
                    client.settings());
        } catch (RegistryException e) {
            LOG.warn(
                    "Failed to report that the candidate of config document {} may have prevented the start: {}",
                    candidate.getName(),
                    e.getMessage());
        }
    }
}
