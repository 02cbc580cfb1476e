package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.omnirelay.internal.files.TemporaryFile.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
    @TempDir
    Path directory;

    @Test
    void file_isReplacedWhereALinkLeads_andKeepsItsMode() throws Exception {
        Path target = Files.writeString(directory.resolve("target"), "old");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);
        OutputFile.write(link, out -> out.print("new"));
        assertThat(link).isSymbolicLink();
        assertThat(target).hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-r-----");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("target", "link");
    }

    @Test
    void danglingLink_staysALink_andALoopIsRefused() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("later"));
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));

        OutputFile.write(link, out -> out.print("new"));

        assertThat(link).isSymbolicLink();
        assertThat(directory.resolve("later")).hasContent("new");
        assertThatThrownBy(() -> OutputFile.write(loop, out -> out.print("x"))).hasMessageContaining("too many levels");
    }

    @Test
    void linkOfAnotherUser_isFollowedOnlyToThatUsersFiles() throws Exception {
        assumeTrue(FileOwners.uidOf(directory) == 0, "only root can give a link to another user");
        Path file = Files.writeString(directory.resolve("file"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        Path toDirectory = Files.createSymbolicLink(directory.resolve("folder"), directory);
        Files.setAttribute(link, "unix:uid", 4711, LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(toDirectory, "unix:uid", 4711, LinkOption.NOFOLLOW_LINKS);

        for (Path path : List.of(link, toDirectory.resolve("file"))) {
            assertThatThrownBy(() -> OutputFile.write(path, out -> out.print("new")))
                    .hasMessageContaining("belongs to another user");
        }
        assertThat(file).hasContent("old");

        Files.setAttribute(file, "unix:uid", 4711);
        OutputFile.write(link, out -> out.print("new"));
        assertThat(file).hasContent("new");
        assertThat(FileOwners.uidOf(file)).isEqualTo(4711);
    }

    @Test
    void hiddenFile_thatIsReplacedByALinkWhileItIsWritten_changesNoOtherFile() throws Exception {
        Path other = Files.writeString(directory.resolve("other"), "precious");
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rw-------"));
        Path target = Files.writeString(directory.resolve("target"), "old");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-rw-rw-"));

        AtomicBoolean isReplaced = new AtomicBoolean();
        // Whether the write fails depends on the operating system.
        var unused = catchThrowable(() -> OutputFile.write(target, out -> {
            try (var hidden = Files.newDirectoryStream(directory, ".*.target")) {
                Path file = hidden.iterator().next();
                Files.delete(file);
                Files.createSymbolicLink(file, other);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            out.print("new");
            isReplaced.set(true);
        }));

        assertThat(isReplaced).isTrue();
        assertThat(other).hasContent("precious");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(other)))
                .isEqualTo("rw-------");
    }

    @Test
    void filesOfAKilledCommand_areRemovedByTheNext_butNotThoseInUse() throws Exception {
        try (PendingFile running = PendingFile.forTarget(directory.resolve("running"))) {
            running.write(Access.OWNER_ONLY, out -> out.print("slow"));
            Files.createFile(directory.resolve(".new-0123456789abcdef.lock"));
            Files.createFile(directory.resolve(".new-0123456789abcdef-0123456789abcdef.backup"));
            Files.createFile(directory.resolve(".new-ideas"));

            OutputFile.write(directory.resolve("next"), out -> out.print("x"));
            running.moveTo(directory.resolve("running"));
        }

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("running", "next", ".new-ideas");
    }

    @Test
    void longestName_canBeWritten() {
        Path file = directory.resolve("n".repeat(255));
        OutputFile.write(file, out -> out.print("x"));
        assertThat(file).hasContent("x");
    }

    @Test
    void failure_namesTheReasonOfTheFileSystem() {
        assertThatThrownBy(() -> OutputFile.write(directory.resolve("none/file"), out -> out.print("x")))
                .hasMessageContaining("none/file: no such file or directory");
    }

    @Test
    void fullDevice_isAFailure() {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "this system has no /dev/full");
        assertThatThrownBy(() -> OutputFile.write(full, out -> out.print("x")))
                .hasMessageContaining("/dev/full: no space left on device");
    }
}
