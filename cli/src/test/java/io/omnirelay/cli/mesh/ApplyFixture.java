package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.CommandFixture;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs mesh commands with records on standard input. */
abstract class ApplyFixture extends CommandFixture {
    static final String HEAD = "apiVersion: meshkit.io/v1\nkind: Mesh\n";

    String mesh(String command) {
        return cli.ok(("mesh " + command).split(" "));
    }

    Cli.Result piped(String command, String records) {
        String text = records.startsWith("#") ? records : HEAD + records;
        return registry.cli(directory)
                .reading(text.getBytes(StandardCharsets.UTF_8))
                .run(("mesh " + command + " -f -").split(" "));
    }

    /** Runs the action once, just before the registry decides the next call of this RPC. */
    void before(String rpc, Runnable action) {
        AtomicBoolean isDue = new AtomicBoolean(true);
        registry.server().on(rpc, (Message request) -> {
            if (isDue.getAndSet(false)) {
                action.run();
            }
            return registry.answer(request);
        });
    }
}
