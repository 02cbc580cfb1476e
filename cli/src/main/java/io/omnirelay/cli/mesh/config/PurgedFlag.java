package io.omnirelay.cli.mesh.config;

import picocli.CommandLine.Option;

/** The option with which an administrator stores content that was purged. */
final class PurgedFlag {
    @Option(
            names = "--allow-purged",
            description = "Store the content even if it was purged from this document. Needs mesh.admin.")
    boolean isAllowed;
}
