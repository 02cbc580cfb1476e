package io.omnirelay.tools;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.omnirelay.cli.common.GlobalOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The arrows between the modules, checked on the compiled classes of all of them.
 * It lives here because only this module has every other one on its class path.
 */
@Order(1)
class ArchitectureTest {

    /** Everything of ours; {@code omnirelay..} holds classes generated without a Java package of their own. */
    private static final DescribedPredicate<JavaClass> OURS =
            resideInAnyPackage("io.meshkit..", "io.omnirelay..", "omnirelay..").as("ours");

    /** Generated from the protos of {@code api}, and from those that only the server speaks. */
    private static final DescribedPredicate<JavaClass> GENERATED = resideInAnyPackage(
                    "io.meshkit.v1..",
                    "io.meshkit.internal.v1..",
                    "io.meshkit.options..",
                    "io.omnirelay.mesh..",
                    "io.omnirelay.session.v1..",
                    "omnirelay.mesh..")
            .as("generated from protos");

    /**
     * One row per layer: what of ours its classes may import beside their own package.
     * Every package of ours belongs to exactly one row or is generated.
     */
    private static final List<Layer> LAYERS = List.of(
            new Layer("io.meshkit.api", contract()),
            new Layer("io.meshkit.storage"),
            // The root package of storage only: the domain sees the store's interface, never an implementation.
            new Layer("io.meshkit.domain", contract().or(resideInAPackage("io.meshkit.storage"))),
            new Layer(
                    "io.meshkit.raft",
                    contract().or(resideInAnyPackage("io.meshkit.domain..", "io.meshkit.storage.."))),
            new Layer(
                    "io.omnirelay.transport",
                    // What a certificate says of its holder is read in one place; pki itself imports nothing of ours.
                    resideInAnyPackage(
                                    "io.meshkit.api..",
                                    "io.meshkit.options..",
                                    "io.omnirelay.session.v1..",
                                    "io.omnirelay.internal.files",
                                    "io.omnirelay.internal.secrets",
                                    "io.omnirelay.pki")
                            .or(errorDetail())),
            new Layer("io.omnirelay.internal.files"),
            new Layer("io.omnirelay.internal.secrets"),
            new Layer("io.omnirelay.internal.https"),
            new Layer(
                    "io.omnirelay.internal.backup",
                    contract().or(resideInAnyPackage("io.omnirelay.internal.secrets", "io.omnirelay.pki"))),
            new Layer("io.omnirelay.internal.config", contract().or(resideInAPackage(FormatRules.PACKAGE))),
            new Layer(
                    "io.omnirelay.pki",
                    resideInAnyPackage("io.omnirelay.internal.files", "io.omnirelay.internal.secrets")),
            new Layer(
                    "io.meshkit.client",
                    // It writes keys and certificates to files of their owner alone.
                    contract()
                            .or(resideInAnyPackage(
                                    "io.omnirelay.transport..", "io.omnirelay.internal..", "io.omnirelay.pki"))),
            // It starts the server as a process, and knows it by name only.
            new Layer("io.meshkit.testkit", contract().or(resideInAPackage("io.meshkit.client"))),
            new Layer(
                    "io.meshkit.server",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.meshkit.storage..",
                                    "io.meshkit.domain..",
                                    "io.meshkit.raft..",
                                    "io.meshkit.probes",
                                    "io.meshkit.dns",
                                    // It reads other regions as any client does.
                                    "io.meshkit.client",
                                    "io.omnirelay.transport..",
                                    "io.omnirelay.internal..",
                                    "io.omnirelay.session.v1..",
                                    "io.omnirelay.pki"))),
            new Layer("io.meshkit.process"),
            new Layer("io.meshkit.report"),
            new Layer("io.meshkit.probes", contract()),
            new Layer("io.meshkit.dns", resideInAPackage("io.omnirelay.transport..")),
            new Layer(
                    "io.omnirelay.agent",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.meshkit.client",
                                    "io.meshkit.domain..",
                                    "io.meshkit.probes",
                                    "io.meshkit.dns",
                                    "io.omnirelay.cli.input",
                                    "io.omnirelay.cli.output",
                                    "io.omnirelay.cli.platform",
                                    "io.omnirelay.internal.https",
                                    "io.omnirelay.internal.files",
                                    "io.omnirelay.transport..",
                                    "io.omnirelay.pki"))),
            new Layer(
                    "io.omnirelay.cli",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.omnirelay.agent..",
                                    "io.meshkit.client..",
                                    // Import and export share the kinds of records with the registry.
                                    "io.meshkit.domain..",
                                    "io.meshkit.probes",
                                    "io.meshkit.dns",
                                    "io.meshkit.report",
                                    "io.omnirelay.transport..",
                                    "io.omnirelay.internal..",
                                    "io.omnirelay.pki"))),
            new Layer(
                    "io.omnirelay.tools",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.omnirelay.cli..",
                                    "io.meshkit.client..",
                                    "io.meshkit.jepsen..",
                                    "io.meshkit.bench",
                                    "io.meshkit.process",
                                    "io.meshkit.report",
                                    "io.omnirelay.transport..",
                                    "io.omnirelay.internal.files"))),
            new Layer(
                    "io.meshkit.jepsen",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.meshkit.client..",
                                    "io.meshkit.process",
                                    "io.meshkit.report",
                                    "io.omnirelay.transport..",
                                    // It makes the certificates of nodes that join.
                                    "io.omnirelay.pki",
                                    "io.meshkit.storage..",
                                    "io.meshkit.domain..",
                                    "io.meshkit.raft.."))),
            new Layer(
                    "io.meshkit.bench",
                    contract()
                            .or(resideInAnyPackage(
                                    "io.meshkit.client..",
                                    "io.meshkit.process",
                                    "io.meshkit.report",
                                    "io.omnirelay.internal.files",
                                    // It makes the certificates of etcd with TLS.
                                    "io.omnirelay.pki",
                                    "io.omnirelay.transport..",
                                    "io.meshkit.storage..",
                                    "io.meshkit.domain.."))));

    /** Of {@code java.io}, what reads and writes memory only. */
    private static final DescribedPredicate<JavaClass> IN_MEMORY = belongToAnyOf(
            ByteArrayInputStream.class,
            ByteArrayOutputStream.class,
            DataInputStream.class,
            DataOutputStream.class,
            InputStream.class,
            OutputStream.class,
            EOFException.class,
            IOException.class,
            UncheckedIOException.class,
            Serializable.class);

    private static final Pattern GENERATED_FILE = Pattern.compile("/io/meshkit/(internal/)?v1/|/omnirelay/mesh/");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            // No rule is about what generated classes import, and they are most of the bytecode.
            .withImportOption(location ->
                    !GENERATED_FILE.matcher(location.asURI().toString()).find())
            .importPackages("io.meshkit", "io.omnirelay", "omnirelay");

    static Stream<Layer> layers() {
        return LAYERS.stream();
    }

    @ParameterizedTest
    @MethodSource("layers")
    void layer_isOnTheClassPath(Layer layer) {
        List<JavaClass> found =
                CLASSES.stream().filter(resideInAPackage(layer.root() + "..")).toList();
        assertThat(found).as("classes scanned of %s", layer.root()).isNotEmpty();

        assertThat(found).as("classes of %s", layer.root()).anyMatch(c -> !isPackageInfo(c));
    }

    @ParameterizedTest
    @MethodSource("layers")
    void layer_importsOnlyWhatItMay(Layer layer) {
        DescribedPredicate<JavaClass> own = resideInAPackage(layer.root() + "..");
        noClasses()
                .that(own)
                .should()
                .dependOnClassesThat(OURS.and(DescribedPredicate.not(own.or(layer.mayImport())))
                        .as("are outside what %s may import".formatted(layer.root())))
                .check(CLASSES);
    }

    /** Such a file is opened again by its name, which follows a link and can reset its mode. */
    @Test
    void commandLineAndSdk_createTemporaryFilesOnlyWithTheSharedClass() {
        noClasses()
                .that()
                .resideInAnyPackage("io.omnirelay..", "io.meshkit.client..")
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "createTempFile", call -> call.getName().equals("createTempFile")))
                .check(CLASSES);
    }

    @Test
    void everyClass_belongsToALayer() {
        DescribedPredicate<JavaClass> inALayer =
                resideInAnyPackage(LAYERS.stream().map(l -> l.root() + "..").toArray(String[]::new));
        classes()
                .that(OURS.and(DescribedPredicate.not(GENERATED)))
                .should()
                .resideInAnyPackage(LAYERS.stream().map(l -> l.root() + "..").toArray(String[]::new))
                .check(CLASSES);
        assertThat(CLASSES.stream().filter(inALayer)).isNotEmpty();
    }

    @Test
    void domain_importsNothingButContractStoreAndPureJava() {
        DescribedPredicate<JavaClass> mayImport = resideInAnyPackage(
                "io.meshkit.domain..",
                "io.meshkit.v1..",
                // The scopes and kinds of verbs: part of the contract.
                "io.meshkit.options",
                "io.meshkit.api..",
                "io.meshkit.storage",
                "java..",
                "com.google.protobuf..",
                "org.jspecify.annotations..",
                // XXH64 and HMAC, functions of their input.
                "net.openhft.hashing..",
                "javax.crypto..");
        noClasses()
                .that()
                .resideInAPackage("io.meshkit.domain..")
                .should()
                .dependOnClassesThat(
                        DescribedPredicate.not(mayImport.or(primitive())).as("are outside what the domain may import"))
                .check(CLASSES);
    }

    @Test
    void domain_hasNoThreadsAndNoIo() {
        DescribedPredicate<JavaClass> threadsAndIo = resideInAnyPackage(
                        "java.util.concurrent..", "java.io..", "java.nio.file..", "java.nio.channels..", "java.net..")
                .or(belongToAnyOf(
                        Thread.class,
                        ThreadLocal.class,
                        InheritableThreadLocal.class,
                        Process.class,
                        ProcessBuilder.class,
                        Runtime.class,
                        java.util.Timer.class))
                .and(DescribedPredicate.not(IN_MEMORY))
                .as("are threads or I/O");
        noClasses()
                .that()
                .resideInAPackage("io.meshkit.domain..")
                .should()
                .dependOnClassesThat(threadsAndIo)
                .check(CLASSES);
    }

    /** Completes the list in {@code raft-state-machine/domain/src/forbidden-apis/domain.txt}. */
    @Test
    void domain_makesNoHashOrderedCollections() {
        noClasses()
                .that()
                .resideInAPackage("io.meshkit.domain..")
                .should()
                .callMethod(HashMap.class, "newHashMap", int.class)
                .orShould()
                .callMethod(HashSet.class, "newHashSet", int.class)
                .check(CLASSES);
    }

    @ParameterizedTest
    @MethodSource("io.omnirelay.tools.RecordKindRules#all")
    void recordKind_hasOneHome(ArchRule rule) {
        rule.check(CLASSES);
    }

    @ParameterizedTest
    @MethodSource("io.omnirelay.tools.AdmissionRules#all")
    void admission_cannotBeBypassed(ArchRule rule) {
        rule.check(CLASSES);
    }

    @Test
    void ratis_isKnownToRaftOnly() {
        noClasses()
                .that(OURS.and(DescribedPredicate.not(resideInAPackage("io.meshkit.raft.."))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(CLASSES);
    }

    @Test
    void server_usesTheSdkOnlyToReadOtherRegions() {
        noClasses()
                .that()
                .resideInAPackage("io.meshkit.server..")
                .and()
                .resideOutsideOfPackage("io.meshkit.server.leader.replication")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.meshkit.client..")
                .check(CLASSES);
    }

    @ParameterizedTest
    @MethodSource("io.omnirelay.tools.FormatRules#all")
    void yamlAndJson_areParsedAndWrittenInOnePackage(ArchRule rule) {
        rule.check(CLASSES);
    }

    @Test
    void internalsOfTheClient_areUsedByTheClientOnly() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.meshkit.client", "io.meshkit.client.internal..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.meshkit.client.internal..")
                .check(CLASSES);
    }

    /** An installation may lack the test tools, so the command line finds their commands with a ServiceLoader. */
    @Test
    void product_dependsNeitherOnTheTestToolsNorOnTheirLibraries() {
        DescribedPredicate<JavaClass> tools = resideInAnyPackage(
                "io.omnirelay.tools..", "io.meshkit.jepsen..", "io.meshkit.bench..", "io.meshkit.process..");
        noClasses()
                .that(OURS.and(DescribedPredicate.not(tools)))
                .should()
                .dependOnClassesThat(tools.or(
                        resideInAnyPackage("io.etcd..", "io.vertx..", "org.apache.zookeeper..", "org.openjdk.jmh..")))
                .check(CLASSES);
    }

    @Test
    void operations_knowNeitherPicocliNorTheCommands() {
        noClasses()
                .that()
                .resideInAPackage("io.omnirelay.cli.ops..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("picocli..", "io.omnirelay.cli.mesh..", "io.omnirelay.cli.quorum..")
                                .or(belongToAnyOf(GlobalOptions.class)))
                .check(CLASSES);
    }

    @ParameterizedTest
    @CsvSource({
        "io.omnirelay.cli.common, io.omnirelay.cli.mesh.. io.omnirelay.cli.quorum.. io.omnirelay.cli.ops..",
        "io.omnirelay.cli.quorum.files, picocli.. io.omnirelay.cli.quorum io.omnirelay.cli.quorum.process",
        "io.omnirelay.cli.quorum.process, picocli.. io.omnirelay.cli.quorum",
        "io.meshkit.domain.rows, io.meshkit.domain.kernel io.meshkit.domain.validation",
        "io.meshkit.domain.validation, io.meshkit.domain.kernel io.meshkit.domain.rows",
        "io.meshkit.server.node, io.meshkit.server.node.memory"
    })
    void lowerPackage_importsNothingAboveIt(String lower, String above) {
        noClasses()
                .that()
                .resideInAPackage(lower)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(above.split(" "))
                .check(CLASSES);
    }

    /** The server's packages from the bottom up, each with those that it may import. None imports the programs. */
    @ParameterizedTest
    @CsvSource({
        "runtime, ''",
        "security, runtime",
        "quorum, runtime security",
        "api, runtime security quorum",
        "leader, runtime security quorum api",
        "discovery, runtime security quorum api",
        "observe, runtime security quorum leader",
        "node, runtime security quorum api leader discovery observe"
    })
    void serverPackage_importsOnlyThoseBelowIt(String name, String below) {
        String[] allowed = Stream.of((name + " " + below).strip().split(" "))
                .map(each -> "io.meshkit.server." + each + "..")
                .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(allowed[0])
                .should()
                .dependOnClassesThat(resideInAPackage("io.meshkit.server..")
                        .and(DescribedPredicate.not(resideInAnyPackage(allowed))))
                .check(CLASSES);
    }

    @Test
    void server_hasNoOtherPackages() {
        assertThat(CLASSES.getPackage("io.meshkit.server").getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrder(
                        "runtime", "security", "quorum", "api", "leader", "discovery", "observe", "node");
    }

    /**
     * The user docs show the SDK's entry points in the same package as the values and listeners that they pass on, such
     * as ShardHandler. The code behind the entry points may use only those, and they must not lead back to it.
     */
    @Test
    void packages_haveNoCycles() {
        DescribedPredicate<JavaClass> internal = resideInAPackage("io.meshkit.client.internal..");
        DescribedPredicate<JavaClass> valuesAndListeners = resideInAPackage("io.meshkit.client")
                .and(DescribedPredicate.describe(
                        "independent of the internal packages",
                        type -> type.getTransitiveDependenciesFromSelf().stream()
                                .noneMatch(dependency -> internal.test(dependency.getTargetClass()))));
        slices().matching("io.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(internal, valuesAndListeners)
                .check(CLASSES);
    }

    /** The user docs show the classes in the public package of the SDK, so it is not split. */
    @Test
    void noPackage_hasMoreThanFortyFiles() {
        Map<String, Long> files = CLASSES.stream()
                .filter(c -> c.isTopLevelClass() && !GENERATED.test(c) && !ofJmh(c))
                .collect(Collectors.groupingBy(JavaClass::getPackageName, TreeMap::new, Collectors.counting()));
        files.remove("io.meshkit.client");
        assertThat(files).allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(40));
    }

    @Test
    void server_isImportedByNobody() {
        noClasses()
                .that(OURS.and(DescribedPredicate.not(resideInAPackage("io.meshkit.server.."))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.meshkit.server..")
                .check(CLASSES);
    }

    @Test
    void everyPackage_isNullMarked() {
        Set<String> unmarked = new TreeSet<>();
        for (JavaClass c : CLASSES) {
            if (!GENERATED.test(c) && !ofJmh(c) && !c.getPackage().isAnnotatedWith(NullMarked.class)) {
                unmarked.add(c.getPackageName());
            }
        }
        assertThat(unmarked)
                .as("packages without a package-info.java that says @NullMarked")
                .isEmpty();
    }

    /** Written by JMH's annotation processor around the benchmarks. */
    private static boolean ofJmh(JavaClass c) {
        return c.getPackageName().endsWith(".jmh_generated");
    }

    private static boolean isPackageInfo(JavaClass c) {
        return c.getSimpleName().equals("package-info");
    }

    /** The generated messages and the error codes. */
    private static DescribedPredicate<JavaClass> contract() {
        return GENERATED.or(resideInAPackage("io.meshkit.api.."));
    }

    /** The message that carries an error across the wire, with the addresses in it; the transport knows no other message. */
    private static DescribedPredicate<JavaClass> errorDetail() {
        return DescribedPredicate.describe(
                "ErrorDetail",
                c -> c.getName().startsWith("io.meshkit.v1.ErrorDetail")
                        || c.getName().startsWith("io.meshkit.v1.NodeAddress"));
    }

    private static DescribedPredicate<JavaClass> primitive() {
        return DescribedPredicate.describe(
                "primitive", c -> c.getBaseComponentType().isPrimitive());
    }

    /**
     * A root package and what of ours it may import.
     *
     * @param root its package; those below it belong to it
     * @param mayImport beside {@code root}
     */
    private record Layer(String root, DescribedPredicate<? super JavaClass> mayImport) {

        /** A layer that imports nothing of ours. */
        Layer(String root) {
            this(root, DescribedPredicate.alwaysFalse());
        }

        @Override
        public String toString() {
            return root;
        }
    }
}
