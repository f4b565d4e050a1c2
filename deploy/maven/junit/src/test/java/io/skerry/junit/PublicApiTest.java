package io.skerry.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares the classes of the published libraries with the exports of their module descriptors,
/// and with the API of every release.
final class PublicApiTest {
  private static final String TO_ALL = "exports ([\\w.]+);";
  private static final String TO_ALL_OR_SYNC = "exports ([\\w.]+)";

  /// Since no relocated package is exported, no relocated type can appear.
  @Test
  void signaturesUseOnlyExportedAndJdkTypes() throws IOException {
    Set<String> api = apiPackages();
    JavaClasses classes = apiClasses();
    assertEquals(api, classes.stream().map(JavaClass::getPackageName).collect(Collectors.toSet()));
    Set<String> leaks = new TreeSet<>();
    for (JavaClass type : classes.stream().filter(PublicApiTest::isAccessible).toList()) {
      signatureTypes(type)
          .filter(it -> !it.isPrimitive() && !api.contains(it.getPackageName()))
          .filter(it -> !it.getName().matches("(javax?|org\\.junit)\\..*"))
          .forEach(it -> leaks.add(type.getName() + " exposes " + it.getName()));
    }
    assertEquals(Set.of(), leaks);
  }

  @Test
  void syncUsesOnlyWhatTheClientExportsToIt() throws IOException {
    Set<String> used =
        new ClassFileImporter()
            .importPackages("io.skerry.sync", "io.skerry.transfer", "io.skerry.disk").stream()
                .filter(it ->
                    !it.getSource().orElseThrow().getUri().toString().contains("test-classes"))
                .flatMap(it -> it.getDirectDependenciesFromSelf().stream())
                .map(it -> it.getTargetClass().getBaseComponentType().getPackageName())
                .filter(it -> it.matches("io\\.skerry\\.(client|proto|transport).*"))
                .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(used.contains("io.skerry.client"));
    used.removeAll(exports("client", TO_ALL_OR_SYNC));
    assertEquals(Set.of(), used);
  }

  /// Also leaves `target/api.jar`, which `testkit/releases/freeze` copies.
  @Test
  void applicationsOfEveryReleaseStillCompileAndLink() throws IOException {
    Path current = Path.of("target", "api.jar");
    ApiJar.write(apiClasses().stream().filter(PublicApiTest::isAccessible).toList(), current);
    try (Stream<Path> files = Files.walk(Path.of("../../../testkit/releases"))) {
      for (Path released : files.filter(it -> it.endsWith("api.jar")).toList()) {
        assertEquals(
            Set.of(),
            ApiJar.breakingChanges(released, current),
            "incompatible with " + released + "; see docs/reference/compatibility.md");
      }
    }
  }

  private static Set<String> apiPackages() throws IOException {
    Set<String> api = exports("client", TO_ALL);
    api.addAll(exports("sync", TO_ALL));
    api.add("io.skerry.junit");
    return api;
  }

  private static JavaClasses apiClasses() throws IOException {
    List<Pattern> packages = apiPackages().stream().map(PublicApiTest::classesIn).toList();
    return new ClassFileImporter()
        .withImportOption(it -> !it.contains("test-classes"))
        .withImportOption(it -> packages.stream().anyMatch(it::matches))
        .importPackages(apiPackages());
  }

  private static Pattern classesIn(String packageName) {
    return Pattern.compile(".*/" + packageName.replace('.', '/') + "/[^/]*");
  }

  private static Stream<JavaClass> signatureTypes(JavaClass type) {
    return Stream.concat(
            Stream.of(
                    type.getSuperclass().stream().toList(),
                    type.getInterfaces(),
                    type.getTypeParameters())
                .flatMap(it -> it.stream())
                .flatMap(it -> it.getAllInvolvedRawTypes().stream()),
            type.getMembers().stream()
                .filter(it -> isVisible(it.getModifiers()))
                .flatMap(it -> it.getAllInvolvedRawTypes().stream()))
        .map(JavaClass::getBaseComponentType);
  }

  private static boolean isAccessible(JavaClass type) {
    return isVisible(type.getModifiers())
        && type.getEnclosingClass().map(PublicApiTest::isAccessible).orElse(true);
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
  }

  private static Set<String> exports(String module, String pattern) throws IOException {
    return Pattern.compile("(?m)^ *" + pattern)
        .matcher(Files.readString(Path.of("..", module, "module-info.java")))
        .results()
        .map(it -> it.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
