package io.omnirelay.cli.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Of the distribution that was just built. */
class CommandLineJarIT {
    private static final Pattern CLASS = Pattern.compile("\\[*L?([^;]+);?");

    private static Path target;

    @BeforeAll
    static void make(@TempDir Path directory) throws IOException {
        target = directory.resolve("command-line.jar");
        CommandLineJar.build(Path.of(System.getProperty("omnirelay.home"), "lib"), target);
    }

    @Test
    void jar_hasEveryClassThatOursNeed() throws Exception {
        try (JarFile jar = new JarFile(target.toFile())) {
            Set<String> needed = new TreeSet<>();
            for (JarEntry entry : jar.stream()
                    .filter(each -> each.getName().matches("io/(meshkit|omnirelay)/.*\\.class"))
                    .toList()) {
                needed.addAll(classesIn(jar, entry));
            }
            assertThat(needed).contains("io/meshkit/client/MeshKitClient", "picocli/CommandLine");
            assertThat(needed).allMatch(name -> jar.getEntry(name + ".class") != null || isOfTheJdk(name));
        }
    }

    /** The AOT cache excludes older classes. */
    @Test
    void jar_hasPicocliInTheFormatOfJava6OrLater() throws Exception {
        try (JarFile jar = new JarFile(target.toFile());
                InputStream content = jar.getInputStream(jar.getJarEntry("picocli/CommandLine.class"))) {
            assertThat(ClassFile.of().parse(content.readAllBytes()).majorVersion())
                    .isGreaterThanOrEqualTo(ClassFile.JAVA_6_VERSION);
        }
    }

    private static Set<String> classesIn(JarFile jar, JarEntry entry) throws IOException {
        try (InputStream content = jar.getInputStream(entry)) {
            Set<String> names = new TreeSet<>();
            for (PoolEntry constant :
                    ClassFile.of().parse(content.readAllBytes()).constantPool()) {
                if (constant instanceof ClassEntry type) {
                    Matcher name = CLASS.matcher(type.asInternalName());
                    if (name.matches() && name.group(1).length() > 1) {
                        names.add(name.group(1));
                    }
                }
            }
            return names.stream().filter(name -> !name.isEmpty()).collect(Collectors.toSet());
        }
    }

    private static boolean isOfTheJdk(String name) {
        return ClassLoader.getPlatformClassLoader().getResource(name + ".class") != null;
    }
}
