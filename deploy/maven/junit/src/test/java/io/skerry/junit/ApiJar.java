package io.skerry.junit;

import com.tngtech.archunit.core.domain.JavaClass;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.bytecode.AccessFlag;
import javassist.bytecode.ClassFile;
import javassist.bytecode.MethodInfo;

/// Writes the signatures of an API as class files without code, and compares them with japicmp.
final class ApiJar {
  /// Interfaces that only the library implements, and that may therefore gain methods.
  private static final Pattern IMPLEMENTED_BY_LIBRARY =
      Pattern.compile("io\\.skerry\\.client\\.((admin|s3|spi)\\.)?[\\w$]+(?<!Listener)");

  private static final Set<JApiCompatibilityChangeType> NEW_ABSTRACT_METHOD =
      Set.of(
          JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE,
          JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  private static final int VISIBLE = AccessFlag.PUBLIC | AccessFlag.PROTECTED;

  private ApiJar() {}

  /// Writes the same bytes for the same API.
  static void write(List<JavaClass> classes, Path jar) throws IOException {
    try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (JavaClass type :
          classes.stream().sorted(Comparator.comparing(JavaClass::getName)).toList()) {
        ZipEntry entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        signatures(type).write(new DataOutputStream(zip));
      }
    }
  }

  private static ClassFile signatures(JavaClass type) throws IOException {
    try (var in = type.getSource().orElseThrow().getUri().toURL().openStream()) {
      ClassFile file = new ClassFile(new DataInputStream(in));
      file.getFields().removeIf(it -> (it.getAccessFlags() & VISIBLE) == 0);
      file.getMethods().removeIf(it -> (it.getAccessFlags() & VISIBLE) == 0);
      file.getMethods().forEach(MethodInfo::removeCodeAttribute);
      // javassist cannot compact these, and japicmp does not read them.
      List.of("BootstrapMethods", "Record", "PermittedSubclasses").forEach(file::removeAttribute);
      file.compact();
      return file;
    }
  }

  /// Describes each change that breaks the source code or the binaries of an application.
  static Set<String> breakingChanges(Path released, Path current) {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    Set<String> changes = new TreeSet<>();
    for (JApiClass type :
        new JarArchiveComparator(options).compare(archive(released), archive(current))) {
      String name = type.getFullyQualifiedName();
      BiConsumer<String, JApiCompatibility> check =
          (member, element) ->
              element.getCompatibilityChanges().stream()
                  .filter(it -> isBreaking(name, it))
                  .forEach(it -> changes.add(name + member + ": " + it.getType()));
      check.accept("", type);
      check.accept("", type.getSuperclass());
      type.getInterfaces().forEach(it -> check.accept(" " + it.getFullyQualifiedName(), it));
      type.getFields().forEach(it -> check.accept("#" + it.getName(), it));
      Stream.<JApiBehavior>concat(type.getConstructors().stream(), type.getMethods().stream())
          .forEach(method -> {
            check.accept("#" + method.getName(), method);
            method.getParameters().forEach(it -> check.accept("#" + method.getName(), it));
          });
      type.getMethods().forEach(it -> check.accept("#" + it.getName(), it.getReturnType()));
    }
    return changes;
  }

  private static boolean isBreaking(String type, JApiCompatibilityChange change) {
    boolean allowed =
        NEW_ABSTRACT_METHOD.contains(change.getType())
            && IMPLEMENTED_BY_LIBRARY.matcher(type).matches();
    return !allowed && !(change.isBinaryCompatible() && change.isSourceCompatible());
  }

  private static JApiCmpArchive archive(Path jar) {
    return new JApiCmpArchive(jar.toFile(), "");
  }
}
