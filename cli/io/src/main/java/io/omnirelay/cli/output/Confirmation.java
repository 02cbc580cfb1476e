package io.omnirelay.cli.output;

import io.meshkit.api.RegistryException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Asks the user on the terminal before a step that could do harm. */
public final class Confirmation {
    private Confirmation() {}

    /**
     * Prompts for the name, and returns only if the user types it.
     *
     * @param verb the action to name in the prompt, for example drain
     * @throws RegistryException INVALID_REQUEST if there is no terminal, or the input differs
     */
    public static void require(String verb, String name, Streams streams) {
        if (!streams.inTerminal()) {
            throw RegistryException.invalid(
                    "the request to " + verb + " " + name + " was not confirmed",
                    "There is no terminal to prompt on: confirm with --yes, or preview with --dry-run.");
        }
        if (!readAnswer("Type " + name + " to " + verb + " it: ", streams).equals(name)) {
            throw RegistryException.invalid(
                    "the request to " + verb + " " + name + " was not confirmed",
                    "Nothing was changed. To confirm, type " + name + " at the prompt, or add --yes.");
        }
    }

    /** Returns true only if there is a terminal, and the user answers yes. */
    public static boolean ask(String question, Streams streams) {
        return streams.inTerminal() && readAnswer(question + " [y/N] ", streams).matches("(?i)y|yes");
    }

    private static String readAnswer(String prompt, Streams streams) {
        streams.err().print(prompt);
        streams.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(streams.in(), StandardCharsets.UTF_8)).readLine();
            return answer == null ? "" : answer.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
