package io.skerry.syncdaemon;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.GeneralCodingRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Dependency rules for the sync daemon.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.syncdaemon");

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
            "io.skerry..internal..", "io.skerry.proto.rpc..", "io.grpc..", "io.netty..")
        .check(imported);
  }

  /// Output goes to the caller's listeners.
  @Test
  void printsNothing() {
    GeneralCodingRules.NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS.check(imported);
  }

  @Test
  void foldersKnowNothingOfJobs() {
    noClasses()
        .that()
        .resideInAnyPackage("..syncdaemon.folder")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..syncdaemon.jobs")
        .check(imported);
  }
}
