package io.meshkit.spring;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** The starter is not on the class path of ArchitectureTest, which checks the other modules. */
class PackageCyclesTest {
    @Test
    void packages_haveNoCycles() {
        slices().matching("io.(**)")
                .should()
                .beFreeOfCycles()
                .check(new ClassFileImporter().importPath("target/classes"));
    }
}
