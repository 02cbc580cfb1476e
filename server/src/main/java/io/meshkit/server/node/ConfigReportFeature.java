package io.meshkit.server.node;

import io.meshkit.server.leader.reports.ReportHandlers;

/**
 * Registers, when a node starts, the RPCs through which application instances report the version of a config document
 * that they have applied, and through which operators read those reports.
 */
final class ConfigReportFeature {
    private ConfigReportFeature() {}

    static void register(FeatureContext context) {
        ReportHandlers reports = new ReportHandlers(
                context.replica.self(),
                context.nodeServices.reports(),
                context.calls,
                context.nodeServices.retry(),
                context.reads,
                context.clientState.access(),
                context.clientState.denials());
        reports.addTo(context.rpcs);
    }
}
