package io.skerry.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.skerry.proto.types.Secret;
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

  @Test
  void libraryRecordsWithCredentialsCannotBeWrittenAsJson() {
    fields()
        .that()
        .haveNameMatching("(?i).*(secret|privateKey|password|token)")
        .and()
        .areDeclaredInClassesThat()
        .areRecords()
        .and()
        .areNotStatic()
        .and()
        .haveRawType(String.class)
        .should()
        .beDeclaredInClassesThat()
        .implement(Secret.class)
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(
                    "io.skerry.client.admin",
                    "io.skerry.client.auth",
                    "io.skerry.client.config",
                    "io.skerry.proto.types",
                    "io.skerry.transport.security",
                    "io.skerry.provision"));
  }
}
