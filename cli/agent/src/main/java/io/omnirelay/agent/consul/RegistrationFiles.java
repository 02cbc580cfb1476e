package io.omnirelay.agent.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Saves each registration in a file of its own, so that it survives a restart of the agent. Only the agent's user can
 * read the files, because a check may have a password. A lock keeps a second agent out of the directory.
 */
final class RegistrationFiles implements AutoCloseable {
    /** A registration as it was saved. Its checks have not been started. */
    record Saved(Service service, List<LocalCheck> checks, Optional<List<Check>> inConsul, boolean isRemoved) {}

    private static final String AHEAD_MARKER = "ahead-of-consul";

    private final Path directory;
    private final FileChannel lock;

    RegistrationFiles(Path directory) throws IOException {
        this.directory = directory;
        SecretFiles.createDirectories(directory);
        lock = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new IOException("another agent is using it");
        }
    }

    /** Reads all registrations. A damaged file is logged and left in place, so that the other services still start. */
    List<Saved> load(Consumer<String> log) throws IOException {
        List<Saved> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "{service-*,node}.json")) {
            for (Path file : files) {
                try {
                    all.add(parse(new Fields(Fields.parse(Files.readString(file)))));
                } catch (ApiException | IOException | DateTimeException e) {
                    log.accept("skipping the damaged registration in " + file + "; register its service or node"
                            + " checks again: "
                            + (e instanceof IOException ioError ? FileErrors.reason(ioError) : e.getMessage()));
                }
            }
        }
        return all;
    }

    private static Saved parse(Fields saved) {
        ServiceDefinition definition = ServiceDefinition.parse(saved.object("Definition"));
        List<LocalCheck> checks = new ArrayList<>();
        for (JsonElement json : saved.list("States")) {
            Check state = ConsulJson.readCheck(json);
            CheckDefinition check = state.isMaintenance()
                    ? CheckDefinition.maintenance(definition.service().id(), state.notes())
                    : definition.checks().stream()
                            .filter(each -> each.id().equals(state.id()))
                            .findFirst()
                            .orElseThrow(() -> ApiException.invalid("The saved check " + state.id()
                                    + " has no definition. Register its service again."));
            checks.add(new LocalCheck(check, state, Instant.parse(new Fields(json).text("ReportedAt"))));
        }
        return new Saved(
                definition.service(),
                checks,
                saved.flag("KnownToConsul")
                        ? Optional.of(saved.list("InConsul").stream()
                                .map(ConsulJson::readCheck)
                                .toList())
                        : Optional.empty(),
                saved.flag("Removed"));
    }

    void save(
            ServiceDefinition definition,
            Collection<LocalCheck> checks,
            Optional<List<Check>> inConsul,
            boolean isRemoved)
            throws IOException {
        JsonArray states = new JsonArray();
        for (LocalCheck check : checks) {
            JsonObject state = ConsulJson.compact(check.state());
            state.addProperty("ReportedAt", check.reportedAt().toString());
            states.add(state);
        }
        JsonObject saved = ConsulJson.object("Definition", definition.toJson(), "States", states, "Removed", isRemoved);
        saved.addProperty("KnownToConsul", inConsul.isPresent());
        saved.add(
                "InConsul", ConsulJson.array(inConsul.orElse(List.of()).stream().map(ConsulJson::compact)));
        SecretFiles.write(file(definition.service().id()), PeerRecords.ascii(saved.toString()));
    }

    void delete(String serviceId) throws IOException {
        Files.deleteIfExists(file(serviceId));
    }

    /** Returns true if the agent has run without Consul, whose registrations may therefore be out of date. */
    boolean isAheadOfConsul() {
        return Files.exists(directory.resolve(AHEAD_MARKER));
    }

    void markAheadOfConsul() throws IOException {
        if (!isAheadOfConsul()) {
            SecretFiles.write(directory.resolve(AHEAD_MARKER), "");
        }
    }

    void markCopiedToConsul() throws IOException {
        Files.deleteIfExists(directory.resolve(AHEAD_MARKER));
    }

    private Path file(String serviceId) {
        return directory.resolve(
                serviceId.equals(Registration.HOST_ID)
                        ? "node.json"
                        : "service-" + PeerRecords.hash(serviceId) + ".json");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
