package io.omnirelay.agent.supervise;

import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/**
 * The log of {@code mesh run}, {@code agent} and {@code lock}. It writes timestamped lines to standard error, because
 * standard output belongs to the supervised command.
 */
public record EventLog(Streams streams) implements Consumer<String> {
    @Override
    public void accept(String event) {
        streams.err()
                .println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " omnirelay: " + Visible.escapeLine(event));
        streams.err().flush();
    }
}
