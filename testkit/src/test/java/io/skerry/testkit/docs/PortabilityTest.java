package io.skerry.testkit.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the client uses nothing that macOS or Windows lacks, except where it is listed here.
/// It reads the sources, because most such uses are string literals.
final class PortabilityTest {
  private static final List<String> MODULES = List.of("client", "proto/api", "proto/transport");

  private static final Pattern UNPORTABLE =
      Pattern.compile(
          String.join(
              "|",
              "Files\\.[gs]etPosixFilePermissions|PosixFilePermissions\\.asFileAttribute",
              "PosixFileAttribute(s|View)\\.class|\"(unix|posix):",
              "\"/(proc|sys|dev|tmp|bin|usr)[/\"]|\"XDG_|new ProcessBuilder\\(",
              "Files\\.create(Symbolic)?Link|UnixDomainSocketAddress",
              "\\.force\\(true\\)|\"os\\.name\""));

  /// Code that runs only on Linux, or that works on Skerry's file system instead of a local one.
  private static final Pattern EXEMPT =
      Pattern.compile(
          "/(examples|fuse|csi|hadoop|localcluster|client/nio|provision/(launch|local)"
              + "|cli/(mount|dev|quickstart)|cli/setup/ServerCommand\\.java)(/|$)");

  /// The places that deal with the differences between the systems.
  private static final Pattern ADAPTERS =
      Pattern.compile(
          "/(proto/files|skerry/disk|transfer/local|sync/(internal/)?folder|syncdaemon/desktop)/");

  /// The other files, and why they work everywhere.
  private static final Map<String, String> EXCEPTIONS =
      Map.ofEntries(
          Map.entry("BackupCalls", "syncs a file that it is writing"),
          Map.entry("IdentityFiles", "syncs a file that it is writing"),
          Map.entry("BackupCreate", "/dev/stdout is only a name for -"),
          Map.entry("BenchRun", "reports the system's name"),
          Map.entry("ControlChannel", "falls back to TCP"),
          Map.entry("CpuClock", "measures only a local cluster"),
          Map.entry("PidFile", "finds only a local cluster"),
          Map.entry("HostCollector", "lists what it could not collect"),
          Map.entry("PageCache", "treats a missing file as a lack of permission"),
          Map.entry("RawArguments", "treats a missing file as valid arguments"),
          Map.entry("ReferencedPaths", "Git reads XDG_CONFIG_HOME on every system"),
          Map.entry("EnterKey", "has a case for each system"),
          Map.entry("LocalHost", "has a case for each system"),
          Map.entry("OperatingSystem", "names the system"),
          Map.entry("ProcessEnvironment", "has a case for each system"),
          Map.entry("Side", "has a case for each system"),
          Map.entry("Terminal", "has a case for each system"),
          Map.entry("Umask", "has a case for each system"),
          Map.entry("UnixMode", "checks for the attribute view"));

  @Test
  void onlyTheListedFilesDependOnTheOperatingSystem() throws IOException {
    Set<String> found = new TreeSet<>();
    for (Path file : MessageTextTest.shippedSources()) {
      String name = file.toString();
      if (MODULES.stream().anyMatch(module -> name.startsWith("../" + module + "/"))
          && name.endsWith(".java")
          && !EXEMPT.matcher(name).find()
          && !ADAPTERS.matcher(name).find()
          && UNPORTABLE.matcher(Files.readString(file)).find()) {
        found.add(String.valueOf(file.getFileName()).replace(".java", ""));
      }
    }
    assertEquals(
        new TreeSet<>(EXCEPTIONS.keySet()), found, "use PrivateFiles, DurableFiles or Subprocess");
  }
}
