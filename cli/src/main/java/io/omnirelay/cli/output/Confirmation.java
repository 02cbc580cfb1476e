package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Makes a person type a name before a harmful change. */
public final class Confirmation {
    private Confirmation() {}

    /**
     * @param verb for the question, for example drain
     * @throws RegistryException INVALID_REQUEST if nobody can be asked, or the answer differs
     */
    public static void require(String verb, String name, Streams streams) {
        if (!streams.inTerminal()) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "not confirmed: " + verb + " " + name,
                    "There is no terminal to prompt on: confirm with --yes, or preview with --dry-run.");
        }
        streams.err().print("Type " + name + " to " + verb + " it: ");
        streams.flush();
        String answer;
        try {
            answer = new BufferedReader(new InputStreamReader(streams.in(), StandardCharsets.UTF_8)).readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (answer == null || !answer.strip().equals(name)) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "not confirmed: " + verb + " " + name, "Nothing was changed.");
        }
    }
}
