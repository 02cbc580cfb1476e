package io.omnirelay.cli.startup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The CLI's class path in one jar, for use with its ahead-of-time (AOT) cache. Java opens every jar whenever a library
 * looks up a service or an optional class, and with a hundred jars that is a third of a short command's time.
 */
public final class CommandLineJar {
    /** Matches the jars and entries that the CLI does not need. One that is missing here only costs some time. */
    private static final Pattern EXCLUDED = Pattern.compile(
            "(meshkit-server|meshkit-raft|ratis|rocksdbjni|api|nimbus-jose-jwt|oauth2-oidc-sdk|content-type|lang-tag"
                    + "|metrics|lit-html|codemirror|diff|js-yaml)-.*\\.jar"
                    + "|META-INF/maven/.*|io/meshkit/storage/rocksdb/.*");

    private CommandLineJar() {}

    /** Builds the jar. It registers {@link NoSystemLogs}, which spares the JDK its search for a logger. */
    public static void build(Path library, Path target) throws IOException {
        new MergedJar(EXCLUDED.asMatchPredicate())
                .withProvider(System.LoggerFinder.class, NoSystemLogs.class)
                .build(library, target);
    }
}
