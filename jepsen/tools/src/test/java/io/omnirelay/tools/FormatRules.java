package io.omnirelay.tools;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import io.omnirelay.transport.internal.TextFiles;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions;

/** The rules of {@link ArchitectureTest} that keep the parsers and emitters of YAML and JSON in one package. */
final class FormatRules {
    static final String PACKAGE = "io.omnirelay.transport.internal.formats";

    private static final Pattern GSON_TEXT = Pattern.compile("com\\.google\\.gson\\.(Json(Stream)?Parser\\."
            + "|stream\\.Json(Reader|Writer)\\.<init>|Gson\\.(toJson\\(|fromJson\\(java\\.|newJson))");

    private FormatRules() {}

    static Stream<ArchRule> all() {
        return Stream.of(yaml(), jackson(), gson());
    }

    /** Other packages may walk the nodes that the reader returns, and report its errors. TextFiles decodes text. */
    private static ArchRule yaml() {
        DescribedPredicate<JavaClass> results = resideInAnyPackage("..nodes", "..error")
                .or(belongToAnyOf(DumperOptions.FlowStyle.class, DumperOptions.ScalarStyle.class));
        return noClasses()
                .that()
                .resideOutsideOfPackage(PACKAGE)
                .and()
                .doNotBelongToAnyOf(TextFiles.class)
                .should()
                .dependOnClassesThat(resideInAPackage("org.yaml..").and(DescribedPredicate.not(results)));
    }

    /** The codec of protobuf messages streams them with Jackson. */
    private static ArchRule jackson() {
        return noClasses()
                .that()
                .resideOutsideOfPackages(PACKAGE, "io.omnirelay.transport.json")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("tools.jackson..");
    }

    /** Other packages may use Gson's trees, and convert between those and their own classes. */
    private static ArchRule gson() {
        return noClasses()
                .that()
                .resideOutsideOfPackage(PACKAGE)
                .should()
                .callCodeUnitWhere(DescribedPredicate.describe(
                        "Gson parses or writes text",
                        call -> GSON_TEXT
                                .matcher(call.getTarget().getFullName())
                                .lookingAt()));
    }
}
