package io.omnirelay.cli.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.SaveBackupResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import io.omnirelay.internal.backup.BackupWriter;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.GrpcErrors;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code backup save} does when the stream from the node fails. */
class NodeBackupTest {
    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Path backups;
    private ByteString file;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        backups = Files.createDirectory(directory.resolve("backups"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (BackupWriter writer =
                new BackupWriter(out, BackupHeader.newBuilder().setFull(true).build())) {
            writer.end();
        }
        file = ByteString.copyFrom(out.toByteArray());
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result save(String target) {
        return new Cli(directory)
                .with("OMNIRELAY_CONTEXT", registry.context().toString())
                .run("mesh", "backup", "save", target, "--without-tokens");
    }

    /** Sends the data with the hash of the whole file. */
    private Consumer<StreamObserver<Message>> ending(ByteString data) {
        return stream -> {
            stream.onNext(SaveBackupResponse.newBuilder().setData(data).build());
            stream.onNext(SaveBackupResponse.newBuilder()
                    .setSha256(ByteString.copyFrom(Sha256.newDigest().digest(file.toByteArray())))
                    .build());
            stream.onCompleted();
        };
    }

    private static Consumer<StreamObserver<Message>> failingAfter(ByteString data) {
        return stream -> {
            if (!data.isEmpty()) {
                stream.onNext(SaveBackupResponse.newBuilder().setData(data).build());
            }
            stream.onError(GrpcErrors.toGrpc(RegistryException.of(ErrorCode.NO_QUORUM, "the node is stopping", "")));
        };
    }

    @Test
    void otherBytesThanTheNodeHashed_leaveNoFile() {
        registry.onStream("SaveBackup", ending(file.substring(0, file.size() - 1)));

        Cli.Result result = save(backups.resolve("a").toString());

        assertThat(result.exitCode()).isEqualTo(11);
        assertThat(result.err()).contains("does not match the hash");
        assertThat(backups).isEmptyDirectory();
    }

    @Test
    void brokenStream_startsAFileAgain() {
        registry.onStream("SaveBackup", failingAfter(file.substring(0, 20))).onStream("SaveBackup", ending(file));

        assertThat(save(backups.resolve("a").toString()).exitCode()).isZero();
        assertThat(backups.resolve("a")).hasBinaryContent(file.toByteArray());
    }

    @Test
    void nodeThatFindsCorruptedData_isReplacedByAnother() {
        registry.onStream(
                        "SaveBackup",
                        stream -> stream.onError(GrpcErrors.toGrpc(
                                RegistryException.of(ErrorCode.CORRUPTION, "the data is corrupted", ""))))
                .onStream("SaveBackup", ending(file));

        assertThat(save(backups.resolve("a").toString()).exitCode()).isZero();
        assertThat(backups.resolve("a")).hasBinaryContent(file.toByteArray());
    }

    @Test
    void tokenThatExpiresMeanwhile_startsAFileAgain() {
        registry.onStream("SaveBackup", stream -> {
                    stream.onNext(SaveBackupResponse.newBuilder()
                            .setData(file.substring(0, 20))
                            .build());
                    stream.onError(
                            GrpcErrors.toGrpc(RegistryException.of(ErrorCode.FORBIDDEN, "the token has expired", "")));
                })
                .onStream("SaveBackup", ending(file));

        assertThat(save(backups.resolve("a").toString()).exitCode()).isZero();
        assertThat(backups.resolve("a")).hasBinaryContent(file.toByteArray());
    }

    @Test
    void pipe_isRetriedOnlyBeforeItsFirstByte() {
        registry.onStream("SaveBackup", failingAfter(ByteString.EMPTY))
                .onStream("SaveBackup", failingAfter(file.substring(0, 7)))
                .onStream("SaveBackup", ending(file));

        Cli.Result result = save("-");

        assertThat(result.exitCode()).isEqualTo(9);
        assertThat(result.out()).isEqualTo("MESHKIT");
    }
}
