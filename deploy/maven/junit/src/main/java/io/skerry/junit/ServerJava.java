package io.skerry.junit;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the Java runtime that the server needs, without starting any.
final class ServerJava {
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"25[.\"]");
  private static final Pattern TOOLCHAIN = Pattern.compile("<jdkHome>\\s*([^<]*?)\\s*</jdkHome>");
  private static final String REMEDY =
      "Install one, for example Temurin 25, or set SKERRY_JAVA to its home directory. The tests"
          + " themselves can stay on Java 17.";

  /// Directories that contain installations; relative ones are in the home directory.
  private static final List<String> PARENTS =
      List.of(
          "/usr/lib/jvm",
          "/opt",
          "/opt/java",
          "/Library/Java/JavaVirtualMachines",
          "Library/Java/JavaVirtualMachines",
          ".sdkman/candidates/java",
          ".jdks",
          ".gradle/jdks");

  private ServerJava() {}

  /// Returns the `java` executable for this process's environment.
  static Path find() throws IOException {
    Path home = Path.of(System.getProperty("user.home"));
    List<Path> parents = PARENTS.stream().map(home::resolve).toList();
    return find(System.getenv(), Path.of(System.getProperty("java.home")), home, parents);
  }

  static Path find(Map<String, String> environment, Path current, Path home, List<Path> parents)
      throws IOException {
    String selected = environment.getOrDefault("SKERRY_JAVA", "");
    if (!selected.isEmpty()) {
      Path root = Path.of(selected.replaceFirst("/bin/java$", ""));
      if (!isSuitable(root)) {
        throw new IOException(
            "The Skerry test server needs JDK 25, but SKERRY_JAVA is " + selected + ". " + REMEDY);
      }
      return root.resolve("bin/java").toAbsolutePath();
    }
    List<Path> candidates = new ArrayList<>(List.of(current));
    environment.keySet().stream()
        .filter(name -> name.startsWith("JAVA_HOME"))
        .forEach(name -> candidates.add(Path.of(environment.get(name))));
    Path toolchains = home.resolve(".m2/toolchains.xml");
    if (Files.isReadable(toolchains)) {
      TOOLCHAIN
          .matcher(Files.readString(toolchains, StandardCharsets.ISO_8859_1))
          .results()
          .forEach(it -> candidates.add(Path.of(it.group(1))));
    }
    for (Path parent : parents) {
      candidates.addAll(installations(parent));
    }
    for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      Path java = Path.of(directory, "java");
      if (!directory.isEmpty() && Files.isExecutable(java)) {
        candidates.add(java.toRealPath().resolve("../..").normalize());
      }
    }
    return candidates.stream()
        .filter(ServerJava::isSuitable)
        .map(it -> it.resolve("bin/java").toAbsolutePath())
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "The Skerry test server needs JDK 25, but none was found in JAVA_HOME, the"
                    + " PATH, ~/.m2/toolchains.xml or the usual directories. "
                    + REMEDY));
  }

  private static List<Path> installations(Path parent) {
    try (Stream<Path> entries = Files.list(parent)) {
      return entries.sorted().flatMap(it -> Stream.of(it, it.resolve("Contents/Home"))).toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean isSuitable(Path root) {
    try {
      return Files.isExecutable(root.resolve("bin/java"))
          && VERSION.matcher(Files.readString(root.resolve("release"))).find();
    } catch (IOException e) {
      return false;
    }
  }
}
