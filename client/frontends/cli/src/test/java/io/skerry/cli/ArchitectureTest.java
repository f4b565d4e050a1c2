package io.skerry.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// Dependency rules for the CLI.
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.cli");

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.skerry.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void usesOnlyPublicClientApi() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.skerry..internal..",
            "io.skerry.client.nio..",
            "io.skerry.proto.rpc..",
            "io.grpc..",
            "io.netty..")
        .check(CLASSES);
  }

  @Test
  void onlyDevelopmentCommandsUseTheLocalCluster() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.skerry.cli.dev..", "io.skerry.cli.quickstart..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.skerry.localcluster..")
        .check(CLASSES);
  }

  @Test
  void doesNotDependOnServers() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.metadata..", "io.skerry.storage..", "io.skerry.worker..")
        .check(CLASSES);
  }
}
