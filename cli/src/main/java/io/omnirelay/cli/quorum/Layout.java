package io.omnirelay.cli.quorum;

import io.omnirelay.cli.ContextResolver;
import io.omnirelay.cli.LocalRegions;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The paths of the files of a quorum on this machine.
 *
 * @param directory absolute
 */
record Layout(Path directory) {

    static Layout of(Path directory) {
        Path absolute = directory.toAbsolutePath();
        Path normal = absolute.normalize();
        // After a symbolic link, ".." is not the directory that the text suggests.
        boolean other = Files.exists(absolute) && !ContextResolver.isSame(normal, absolute);
        return new Layout(other ? absolute : normal);
    }

    static Layout of(LocalRegions regions, String name) {
        return of(regions.directory().resolve(name));
    }

    /** The directory that holds a file of the layout. */
    static Path directoryOf(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " is in no directory");
        }
        return directory;
    }

    Path clientYaml() {
        return directory.resolve("client.yaml");
    }

    Path accessYaml() {
        return directory.resolve("access.yaml");
    }

    Path adminToken() {
        return directory.resolve("admin.token");
    }

    Path tls() {
        return directory.resolve("tls");
    }

    Path tls(String file) {
        return tls().resolve(file);
    }

    Path lock() {
        return directory.resolve(".lock");
    }

    /** Lists the nodes that have served, one per line; an empty file means all. If such a node has no data, it was lost. */
    Path made() {
        return directory.resolve(".made");
    }

    /** Exists once the node has formatted its data directory: from then on it may have voted. */
    Path identity(String node) {
        return node(node).resolve("data").resolve("identity");
    }

    /** Locked by the node's process while it runs. */
    Path lock(String node) {
        return node(node).resolve("data").resolve("lock");
    }

    /** Exists once the node is known to be removed from the quorum. */
    Path removed(String node) {
        return node(node).resolve("removed");
    }

    Path node(String node) {
        return directory.resolve(node);
    }

    Path config(String node) {
        return node(node).resolve("server.yaml");
    }

    Path pid(String node) {
        return node(node).resolve("pid");
    }

    Path console(String node) {
        return node(node).resolve("log").resolve("console.log");
    }
}
