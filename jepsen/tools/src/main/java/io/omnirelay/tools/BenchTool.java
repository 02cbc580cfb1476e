package io.omnirelay.tools;

import io.meshkit.bench.Main;
import io.omnirelay.cli.Tool;

/** Provides {@code omnirelay bench}, the benchmark tool. The CLI finds it through {@code ServiceLoader}. */
public final class BenchTool implements Tool {
    @Override
    public String name() {
        return "bench";
    }

    @Override
    public void run(String[] arguments) {
        Main.main(arguments);
    }
}
