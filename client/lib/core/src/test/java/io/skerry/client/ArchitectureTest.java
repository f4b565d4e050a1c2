package io.skerry.client;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.members;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertFalse;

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

/// Enforces the client's package dependency rules.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  private static final DescribedPredicate<JavaClass> INTERNAL =
      resideInAnyPackage(
          "io.skerry.client.internal..",
          "io.skerry.proto.rpc..",
          "io.grpc..",
          "io.netty..",
          "com.google..");

  /// Not static, so that this large object can be collected before later tests run.
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.skerry.client");

  @Test
  void classesAreImported() {
    assertFalse(imported.isEmpty());
  }

  @Test
  void publicSignaturesHaveNoInternalTypes() {
    members()
        .that(describe("are public API", ArchitectureTest::isPublicApi))
        .should(
            ArchCondition.from(
                describe(
                    "expose no internal type",
                    (JavaMember member) ->
                        member.getAllInvolvedRawTypes().stream().noneMatch(INTERNAL))))
        .check(imported);
    noClasses()
        .that()
        .resideOutsideOfPackage("..internal..")
        .should()
        .beAssignableTo(INTERNAL)
        .check(imported);
  }

  private static boolean isPublicApi(JavaMember member) {
    return !INTERNAL.test(member.getOwner())
        && member.getOwner().getModifiers().contains(JavaModifier.PUBLIC)
        && (member.getModifiers().contains(JavaModifier.PUBLIC)
            || member.getModifiers().contains(JavaModifier.PROTECTED));
  }

  /// `auth` and `spi` are exempt: their static methods need the transport or the path parser.
  @Test
  void publicPackagesDoNotUseInternals() {
    noClasses()
        .that()
        .resideOutsideOfPackages("..internal..", "..client.auth", "..client.spi")
        .should()
        .dependOnClassesThat(INTERNAL)
        .check(imported);
  }

  @Test
  void metadataLayersDoNotUseTheDataPath() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "..transport", "..rpc", "..session", "..cache", "..namespace", "..lock", "..admin")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "..internal.blockcache",
            "..internal.buffer",
            "..internal.content",
            "..internal.crypto",
            "..internal.layout",
            "..internal.read",
            "..internal.storage",
            "..internal.write")
        .check(imported);
  }

  @Test
  void nothingDependsOnTheNioProvider() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..client.nio..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("..client.nio..")
        .check(imported);
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.skerry.(**)").should().beFreeOfCycles().check(imported);
  }

  @Test
  void onlyTransportUsesNetty() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..transport..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.grpc.netty..", "io.netty..")
        .check(imported);
  }
}
