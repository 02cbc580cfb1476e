package io.omnirelay.cli.mesh.watch;

import io.meshkit.client.ResyncReason;
import io.meshkit.v1.WatchResponse;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.transport.internal.UnicodeLineBreaks;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;

/**
 * Prints the messages of {@code omnirelay mesh watch} as JSON lines or YAML documents. A resync, in which the watch
 * starts again from the full current state, is printed as a message of its own.
 */
public final class LineView extends AbstractWatchView {
    private final Format format;

    public LineView(Streams streams, Format format) {
        super(streams);
        this.format = format;
    }

    @Override
    public void onMessage(WatchResponse message) {
        if (format == Format.JSON) {
            streams().out().println(Json.singleLine(message));
        } else {
            streams().out().print("---\n" + Json.yamlWithDefaults(message));
        }
    }

    @Override
    public void onResync(ResyncReason reason, String detail) {
        super.onResync(reason, detail);
        Mapping message = Mapping.of("resync", Mapping.of("reason", reason));
        String text = format == Format.JSON
                ? UnicodeLineBreaks.escape(JsonWriter.compact(message)) + "\n"
                : "---\n" + YamlWriter.print(message);
        streams().out().print(text);
    }
}
