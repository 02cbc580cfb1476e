package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.Binding;
import io.omnirelay.pki.SecretFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreFileTest {
    private static final String ADMIN =
            "principals: [{name: back, scopes: [mesh.admin], token-sha256: " + "00".repeat(32) + "}]";

    @TempDir
    Path directory;

    private Path file;
    private RestoreFile restore;

    @BeforeEach
    void make() {
        file = directory.resolve("access.yaml.restore");
        restore = new RestoreFile(directory.resolve("access.yaml"), directory, System::currentTimeMillis);
    }

    @Test
    void read_whatTheOwnerWrote_isAnAdministrator_untilItIsRemoved() throws Exception {
        assertThat(restore.read()).isEmpty();
        SecretFiles.write(file, ADMIN);

        assertThat(restore.read().orElseThrow().getRestore()).isTrue();
        assertThat(restore.read().orElseThrow().getBindingsList())
                .extracting(Binding::getPrincipal)
                .containsExactly("back");

        restore.remove();
        assertThat(restore.read()).isEmpty();
    }

    @Test
    void read_whatOthersCouldHaveWritten_orIsOld_orNamesNobody_isRemovedUnread() throws Exception {
        SecretFiles.write(file, ADMIN);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----"));
        assertRefused();

        SecretFiles.write(file, ADMIN);
        Files.setLastModifiedTime(
                file, FileTime.fromMillis(System.currentTimeMillis() - RestoreFile.AGE_MS_MAX - 1_000));
        assertRefused();

        SecretFiles.write(directory.resolve("elsewhere"), ADMIN);
        Files.createSymbolicLink(file, directory.resolve("elsewhere"));
        assertRefused();

        SecretFiles.write(file, ADMIN.replace("mesh.admin", "mesh.read"));
        assertRefused();

        SecretFiles.write(file, "principals: [");
        assertRefused();
    }

    private void assertRefused() {
        assertThat(restore.read()).isEmpty();
        assertThat(file).doesNotExist();
    }
}
