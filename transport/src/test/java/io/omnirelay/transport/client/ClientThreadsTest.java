package io.omnirelay.transport.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.meshkit.process.Jvm;
import io.meshkit.testing.Await;
import io.omnirelay.test.v1.InteropEmpty;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.client.session.SessionChannel;
import io.omnirelay.transport.client.session.SessionOptions;
import io.omnirelay.transport.grpc.InteropFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Counts the threads of client channels in a JVM of its own, because all channels of a process share them. */
@Timeout(300)
class ClientThreadsTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final SessionOptions SESSION = new SessionOptions(8, 8, 1 << 10, 1 << 10, 1 << 10, NEVER, true);

    @Test
    void threads_areShared_endWithTheLastChannel_andStartAgain(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process child = new ProcessBuilder(Jvm.command(List.of(), Jvm.CLASS_PATH, Child.class.getName(), List.of()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(child.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] args) throws Exception {
            try (InteropFixture server = new InteropFixture()) {
                useAndClose(server.server.httpsPort());
                useAndClose(server.server.httpsPort());
            }
        }

        private static void useAndClose(int port) throws InterruptedException {
            List<Http3Channel> channels = Stream.generate(() -> Http3Channel.builder("localhost", port)
                            .tls(TestPki.anonymous())
                            .build())
                    .limit(3)
                    .toList();
            channels.forEach(channel -> call(new SessionChannel(channel, SESSION, Metadata::new)));
            assertThat(threads("omnirelay-http3-.*")).hasSize(1);

            // The remaining channel still needs the loop.
            close(channels.get(0));
            close(channels.get(1));
            call(channels.get(2));
            close(channels.get(2));
            Await.until(() -> threads("omnirelay-(http3-.*|client|session)").isEmpty());

            assertThatThrownBy(() -> call(channels.getFirst())).hasMessageContaining("has closed its channel");
            assertThat(threads("omnirelay-http3-.*")).isEmpty();
        }

        private static void call(Channel channel) {
            var unused = InteropServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(NEVER)
                    .emptyCall(InteropEmpty.getDefaultInstance());
        }

        private static void close(ManagedChannel channel) throws InterruptedException {
            assertThat(channel.shutdownNow().awaitTermination(NEVER.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }

        private static List<String> threads(String pattern) {
            return Thread.getAllStackTraces().keySet().stream()
                    .map(Thread::getName)
                    .filter(name -> name.matches(pattern))
                    .toList();
        }
    }
}
