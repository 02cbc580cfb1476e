package io.omnirelay.tools;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.clusters.ClusterTransitions;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.peers.PeerTransition;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.PeerAdminState;
import java.util.List;
import java.util.stream.Stream;

/** The rules of {@link ArchitectureTest} that keep each kind of record in one package. */
final class RecordKindRules {
    private static final DescribedPredicate<JavaClass> DOMAIN = resideInAPackage("io.meshkit.domain..");

    private static final DescribedPredicate<JavaClass> KINDS =
            describe("are kinds", c -> RecordKinds.ALL.stream().anyMatch(kind -> c.isEquivalentTo(kind.getClass())));

    private static final DescribedPredicate<JavaClass> IN_A_KINDS_PACKAGE = resideInAnyPackage(RecordKinds.ALL.stream()
            .map(kind -> kind.getClass().getPackageName())
            .distinct()
            .toArray(String[]::new));

    /** The only classes of the domain, outside the packages of the kinds, that may name a particular kind. */
    private static final DescribedPredicate<JavaClass> MAY_NAME_KINDS = named(
            "RecordKinds",
            // This treats the record of the regions specially.
            "Applied",
            // This describes a record that does not exist yet, to check access to it.
            "AccessReview",
            // These deal with leases, deadlines and epochs.
            "DeadlineCorrector",
            "FormerMembers",
            "LeftPeers",
            "UnusedRecords",
            "RecoverHandler",
            "RestoreHandler",
            "RestoredRecords",
            "SettleLeasesHandler",
            // These fail a cluster over, depending on its peers and on the action policies.
            "ClusterHealth",
            "FailoverHandler",
            "FailoverMonitor",
            "FailoverRules",
            // These narrow a watch by the indexes of shards.
            "WatchRows",
            "WatchTopics");

    private RecordKindRules() {}

    static Stream<ArchRule> all() {
        return Stream.of(RecordKinds.ALL.stream().flatMap(RecordKindRules::ofKind), ofDomain(), ofCommandLine())
                .flatMap(rules -> rules);
    }

    private static Stream<ArchRule> ofKind(AbstractRecordKind<?> kind) {
        Class<?> type = kind.getClass();
        String parts = ".*\\." + type.getSimpleName().replaceFirst("Kind$", "") + "(Kind|Checks|Handlers|Queries)";
        return Stream.of(
                classes().that(DOMAIN).and().haveNameMatching(parts).should().resideInAPackage(type.getPackageName()),
                noClasses()
                        .that()
                        .belongToAnyOf(type)
                        .should()
                        .callCodeUnitWhere(describe(
                                "register uses another package",
                                call -> call.getOrigin().getName().equals("register")
                                        && !call.getTargetOwner().isEquivalentTo(HandlerTable.class)
                                        && DOMAIN.test(call.getTargetOwner())
                                        && !call.getTargetOwner()
                                                .getPackageName()
                                                .equals(type.getPackageName())))
                        .as("%s registers only the handlers of its own package".formatted(type.getSimpleName())));
    }

    private static Stream<ArchRule> ofDomain() {
        return Stream.of(
                noClasses()
                        .that(not(KINDS.or(named("RecordKind", "AbstractRecordKind", "NamespacedKind"))))
                        .should()
                        .beAssignableTo(RecordKind.class),
                noClasses()
                        .that(not(KINDS.or(named("Handlers", "HandlerTable"))))
                        .should()
                        .callMethodWhere(describe(
                                "a handler is registered",
                                call -> call.getTargetOwner().isEquivalentTo(HandlerTable.class)
                                        && call.getName().startsWith("add"))),
                noClasses()
                        .that(named("Handlers").and(DOMAIN))
                        .should()
                        .dependOnClassesThat(IN_A_KINDS_PACKAGE.and(not(named("SystemHandlers")))),
                noClasses()
                        .that(DOMAIN.and(not(IN_A_KINDS_PACKAGE.or(MAY_NAME_KINDS))))
                        .should()
                        .dependOnClassesThat(KINDS));
    }

    private static Stream<ArchRule> ofCommandLine() {
        return Stream.of(
                noClasses().that().resideInAPackage("io.omnirelay..").should().haveSimpleName("RecordKind"),
                noClasses()
                        .that(resideInAnyPackage("io.omnirelay.cli.file", "io.omnirelay.cli.ops.plan"))
                        .should()
                        .dependOnClassesThat(
                                KINDS.or(assignableTo(ClusterState.class)).or(assignableTo(PeerAdminState.class))),
                classes()
                        .that(named("ClusterAdapter"))
                        .should()
                        .dependOnClassesThat(assignableTo(ClusterTransitions.class)),
                classes().that(named("PeerAdapter")).should().dependOnClassesThat(assignableTo(PeerTransition.class)),
                // The command line has the domain and this package, but not RocksDB.
                noClasses()
                        .that()
                        .resideInAPackage("io.meshkit.storage")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage("org.rocksdb..", "io.meshkit.storage.rocksdb"));
    }

    /** Matches the top-level classes with these simple names, and the classes nested in them. */
    private static DescribedPredicate<JavaClass> named(String... names) {
        List<String> all = List.of(names);
        return describe("are among " + all, c -> all.contains(c.getName().replaceAll(".*\\.|\\$.*", "")));
    }
}
