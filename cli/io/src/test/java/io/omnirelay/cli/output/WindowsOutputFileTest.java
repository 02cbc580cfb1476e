package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Output files on a file system like that of Windows, which has no modes and cannot open a directory. */
class WindowsOutputFileTest {
    private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows().toBuilder()
            .setAttributeViews("basic", "owner", "dos", "acl")
            .build());
    private final Path file = windows.getPath("C:\\work\\mesh.yaml");

    @AfterEach
    void close() throws IOException {
        windows.close();
    }

    @Test
    void replacedFile_keepsItsAcl_andNothingElseRemains() throws IOException {
        OutputFile.write(file, out -> out.print("old"));
        List<AclEntry> inherited = acl();

        OutputFile.write(file, out -> out.print("new"));

        assertThat(Files.readString(file)).isEqualTo("new");
        assertThat(acl()).isEqualTo(inherited);
        try (Stream<Path> entries = Files.list(file.getParent())) {
            assertThat(entries).containsExactly(file);
        }
    }

    @Test
    void createdFile_allowsOnlyItsOwner() throws IOException {
        OutputFile.create(file, out -> out.print("secret"));

        assertThat(Files.readString(file)).isEqualTo("secret");
        assertThat(acl()).extracting(AclEntry::principal).containsExactly(Files.getOwner(file));
    }

    @Test
    void link_isFollowed() throws IOException {
        Path link = Files.createSymbolicLink(file.resolveSibling("link"), file);

        OutputFile.write(link, out -> out.print("new"));

        assertThat(Files.readString(file)).isEqualTo("new");
    }

    private List<AclEntry> acl() throws IOException {
        return Files.getFileAttributeView(file, AclFileAttributeView.class).getAcl();
    }
}
