package io.meshkit.bench.systems;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * The systems that {@code bench run --systems} can compare. Each constant sets up a local three-node cluster of its
 * system.
 */
public enum SystemKind implements Labeled {
    MESHKIT,
    MESHKIT_NO_LINKS,
    MESHKIT_NATIVE,
    ETCD,
    ETCD_TLS,
    ZOOKEEPER,
    CONSUL;

    /** The location of Debian's ZooKeeper JAR, whose manifest lists its dependencies. */
    private static final Path DEBIAN_JAR = Path.of("/usr/share/java/zookeeper.jar");

    public boolean isRegistry() {
        return this == MESHKIT || this == MESHKIT_NO_LINKS || this == MESHKIT_NATIVE;
    }

    /**
     * Configures a cluster without starting it.
     *
     * @param directory an absolute path that is empty or missing
     * @param basePort the first of at most 40 ports to use
     * @throws NotInstalledException if the system is not installed
     */
    public SystemUnderTest setUp(Path directory, int basePort) throws IOException, InterruptedException {
        return switch (this) {
            case MESHKIT, MESHKIT_NO_LINKS -> MeshKitQuorum.create(directory, basePort, this);
            case MESHKIT_NATIVE -> {
                if (!Files.isExecutable(Path.of(System.getProperty("omnirelay.home", ""), "native/omnirelay"))) {
                    throw new NotInstalledException("there is no native binary", "mvn -Pnative -DskipTests package");
                }
                yield MeshKitQuorum.create(directory, basePort, this);
            }
            case ETCD -> EtcdCluster.create(findEtcdBinary(), directory, basePort, null);
            case ETCD_TLS -> EtcdCluster.create(findEtcdBinary(), directory, basePort, new EtcdSecurity());
            case ZOOKEEPER -> {
                if (!Files.isReadable(DEBIAN_JAR)) {
                    throw new NotInstalledException("ZooKeeper is not installed", "apt install zookeeper");
                }
                yield ZooKeeperEnsemble.create(DEBIAN_JAR, directory, basePort);
            }
            case CONSUL -> ConsulCluster.create(directory, basePort);
        };
    }

    private static Path findEtcdBinary() throws NotInstalledException {
        return findOnPath("etcd", "apt install etcd-server");
    }

    static Path findOnPath(String program, String installCommand) throws NotInstalledException {
        return searchPath(program)
                .orElseThrow(() -> new NotInstalledException(program + " is not installed", installCommand));
    }

    public static boolean isOnPath(String program) {
        return searchPath(program).isPresent();
    }

    private static Optional<Path> searchPath(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(entry -> Path.of(entry, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Thrown if a system is not installed on this machine. */
    public static final class NotInstalledException extends IOException {
        private static final long serialVersionUID = 1L;
        private final String installCommand;

        NotInstalledException(String message, String installCommand) {
            super(message);
            this.installCommand = installCommand;
        }

        public String installCommand() {
            return installCommand;
        }
    }
}
