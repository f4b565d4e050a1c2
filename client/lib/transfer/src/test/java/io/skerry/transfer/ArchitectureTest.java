package io.skerry.transfer;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Dependency rules for the transfer library.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.transfer");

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

  @Test
  void engineKnowsNoConcreteStore() {
    noClasses()
        .that()
        .resideInAnyPackage("io.skerry.transfer", "..transfer.store")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..transfer.local", "..transfer.cluster", "io.skerry.disk")
        .check(imported);
  }

  @Test
  void storesDoNotUseTheEngine() {
    noClasses()
        .that()
        .resideInAnyPackage("..transfer.store", "..transfer.local", "..transfer.cluster")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.transfer", "..transfer.restore")
        .check(imported);
  }

  @Test
  void onlyTheLocalStoreOpensTheDisk() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..transfer.local")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(DiskBackend.class, Descriptor.class)
        .check(imported);
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAPackage("java.lang.foreign")
        .check(imported);
  }
}
