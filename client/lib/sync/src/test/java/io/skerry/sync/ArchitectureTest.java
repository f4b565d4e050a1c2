package io.skerry.sync;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.members;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Dependency rules for the sync library.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  private static final DescribedPredicate<JavaClass> INTERNAL =
      resideInAnyPackage(
          "io.skerry..internal..",
          "java.sql..",
          "org.sqlite..",
          "org.eclipse.jgit..",
          "io.skerry.disk..");

  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.sync");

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
            "io.skerry.client.internal..", "io.skerry.proto.rpc..", "io.grpc..", "io.netty..")
        .check(imported);
  }

  @Test
  void sharedValuesDependOnNoOtherPart() {
    noClasses()
        .that()
        .resideInAnyPackage("io.skerry.sync")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.skerry.sync.*..")
        .check(imported);
  }

  @Test
  void internalsDoNotUseTheEntryPoints() {
    noClasses()
        .that()
        .resideInAnyPackage("..sync.internal..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..sync.folder", "..sync.replica", "..sync.namespace")
        .check(imported);
  }

  @Test
  void engineKnowsNoConcreteEndpoint() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "..internal.endpoint", "..internal.plan", "..internal.state", "..internal.engine..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..internal.folder", "..internal.cluster")
        .check(imported);
  }

  @Test
  void endpointsKnowNeitherTheEngineNorItsState() {
    noClasses()
        .that()
        .resideInAnyPackage("..internal.endpoint", "..internal.folder", "..internal.cluster")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..internal.engine..", "..internal.state")
        .check(imported);
  }

  @Test
  void plannerPerformsNoIo() {
    noClasses()
        .that()
        .resideInAnyPackage("..internal.plan")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "..internal.state",
            "..internal.engine..",
            "java.nio.file..",
            "java.nio.channels..",
            "java.sql..")
        .check(imported);
  }

  @Test
  void publicSignaturesHaveNoInternalTypes() {
    members()
        .that(
            describe(
                "are public API",
                (JavaMember member) ->
                    isPublic(member.getOwner())
                        && member.getModifiers().contains(JavaModifier.PUBLIC)))
        .should(
            ArchCondition.from(
                describe(
                    "expose no internal type",
                    (JavaMember member) ->
                        member.getAllInvolvedRawTypes().stream().noneMatch(INTERNAL))))
        .check(imported);
    noClasses()
        .that(describe("are public API", ArchitectureTest::isPublic))
        .should()
        .beAssignableTo(INTERNAL)
        .check(imported);
  }

  private static boolean isPublic(JavaClass type) {
    return !INTERNAL.test(type)
        && type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass().map(ArchitectureTest::isPublic).orElse(true);
  }
}
