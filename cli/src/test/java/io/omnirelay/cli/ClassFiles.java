package io.omnirelay.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The compiled classes of a module, in a directory or a jar. */
public final class ClassFiles {
    private ClassFiles() {}

    /** Every class of the module that this one is of. */
    public static List<ClassModel> models(Class<?> anchor) {
        try {
            Path place = Path.of(
                    anchor.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(place)) {
                return below(place);
            }
            try (FileSystem jar = FileSystems.newFileSystem(place)) {
                return below(jar.getPath("/"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<ClassModel> below(Path root) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(root)) {
            files = walk.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> !file.toString().endsWith("-info.class"))
                    .toList();
        }
        List<ClassModel> models = new ArrayList<>();
        for (Path file : files) {
            models.add(ClassFile.of().parse(Files.readAllBytes(file)));
        }
        return models;
    }

    /** The same, loaded but not initialized. */
    public static List<Class<?>> classes(Class<?> anchor) {
        List<Class<?>> classes = new ArrayList<>();
        for (ClassModel model : models(anchor)) {
            String name = model.thisClass().asInternalName().replace('/', '.');
            try {
                classes.add(Class.forName(name, false, anchor.getClassLoader()));
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException(e);
            }
        }
        return classes;
    }
}
