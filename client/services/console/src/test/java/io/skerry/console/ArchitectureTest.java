package io.skerry.console;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Dependency rules for the console.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.console");

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.skerry.(**)").should().beFreeOfCycles().check(imported);
  }

  @Test
  void usesNoInternalsOfOtherModules() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.skerry..internal..", "io.skerry.proto.rpc..", "io.grpc.stub..", "io.netty..")
        .check(imported);
  }

  @Test
  void httpLayerAndTrafficHistoryKnowNoRoutes() {
    noClasses()
        .that()
        .resideInAnyPackage("..console.http", "..console.traffic")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.console", "..console.api", "..console.files")
        .check(imported);
  }
}
