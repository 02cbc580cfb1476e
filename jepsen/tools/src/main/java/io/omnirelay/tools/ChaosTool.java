package io.omnirelay.tools;

import io.omnirelay.cli.Tool;
import io.omnirelay.tools.chaos.ChaosCommand;

/** Provides {@code omnirelay chaos}, which runs fault scenarios. The CLI finds it through {@code ServiceLoader}. */
public final class ChaosTool implements Tool {
    @Override
    public String name() {
        return "chaos";
    }

    @Override
    public void run(String[] arguments) {
        ChaosCommand.main(arguments);
    }
}
