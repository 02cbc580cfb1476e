package io.omnirelay.tools;

import io.meshkit.jepsen.Main;
import io.omnirelay.cli.Tool;

/** Provides {@code omnirelay jepsen}, the consistency tester. The CLI finds it through {@code ServiceLoader}. */
public final class JepsenTool implements Tool {
    @Override
    public String name() {
        return "jepsen";
    }

    @Override
    public void run(String[] arguments) {
        Main.main(arguments);
    }
}
