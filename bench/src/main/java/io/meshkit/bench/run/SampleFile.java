package io.meshkit.bench.run;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.omnirelay.transport.internal.formats.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A JSON file of benchmark samples. It is rewritten after every measurement, so an interrupted run keeps its results.
 */
record SampleFile(Path path) {
    private static final Gson GSON =
            new GsonBuilder().serializeSpecialFloatingPointValues().create();

    /** Returns the sample file of that name in the directory, and creates the directory if necessary. */
    static SampleFile inDirectory(Path directory, String name) throws IOException {
        if (Files.isRegularFile(directory)) {
            throw new IOException(directory + " is a file; --out needs a directory");
        }
        return new SampleFile(Files.createDirectories(directory).resolve(name));
    }

    void save(Object samples) throws IOException {
        Files.writeString(path, JsonWriter.indented(GSON.toJsonTree(samples)) + "\n");
    }
}
