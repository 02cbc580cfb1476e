package io.meshkit.server.process;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Starts a {@link SharedQuorum} at its first use. JUnit closes it after the last test. */
final class SharedQuorumResolver implements ParameterResolver {
    private record Running(TestQuorum quorum, Path directory) implements AutoCloseable {
        @Override
        public void close() throws IOException, InterruptedException {
            quorum.close();
            DurableFiles.deleteTree(directory);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.isAnnotated(SharedQuorum.class);
    }

    @Override
    public TestQuorum resolveParameter(ParameterContext parameter, ExtensionContext context) {
        int nodes = parameter.findAnnotation(SharedQuorum.class).orElseThrow().nodes();
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SharedQuorum.class))
                .computeIfAbsent(nodes, SharedQuorumResolver::start, Running.class)
                .quorum();
    }

    private static Running start(int nodes) {
        try {
            Path directory = Files.createTempDirectory("shared-quorum-");
            Map<String, String> settings = Map.of("raft", QuorumFiles.STEADY_LEADER);
            return new Running(TestQuorum.inJvm(directory, nodes, settings), directory);
        } catch (IOException e) {
            throw new ParameterResolutionException("the shared quorum cannot start", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ParameterResolutionException("interrupted while the shared quorum started", e);
        }
    }
}
