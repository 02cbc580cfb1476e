package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredTextsTest {
    @Test
    void storedTexts_keepTheirWording() throws IOException {
        Set<String> missing = new HashSet<>(StoredTexts.ALL);
        try (Stream<Path> files = Files.walk(Path.of("target/classes/io/meshkit/domain"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (PoolEntry constant : ClassFile.of().parse(file).constantPool()) {
                    if (constant instanceof StringEntry text) {
                        missing.remove(text.stringValue());
                    }
                }
            }
        }

        assertThat(missing)
                .as("Members of earlier releases store these texts. Keep them below the next feature level.")
                .isEmpty();
    }
}
