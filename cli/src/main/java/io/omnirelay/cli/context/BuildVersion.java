package io.omnirelay.cli.context;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/** The version of this build, which Maven writes into {@code version.txt}. */
public final class BuildVersion implements IVersionProvider {

    static String read() {
        try (InputStream in = BuildVersion.class.getResourceAsStream("/io/omnirelay/cli/version.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String[] getVersion() {
        return new String[] {"omnirelay " + read()};
    }
}
