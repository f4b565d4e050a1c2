package io.skerry.worker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// Dependency rules for the worker.
final class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.worker");

  @Test
  void generatedCodeAndChannelsStayInHeartbeat() {
    noClasses()
        .that()
        .resideInAPackage("io.skerry.worker")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.proto.rpc..", "io.grpc..")
        .check(CLASSES);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.skerry.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void onlyTasksUseClientInternals() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.skerry.worker.task")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.client.internal..")
        .check(CLASSES);
  }
}
