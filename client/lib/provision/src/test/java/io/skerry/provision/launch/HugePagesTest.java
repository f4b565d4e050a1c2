package io.skerry.provision.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class HugePagesTest {
  private static final String TUNABLES = "GLIBC_TUNABLES";

  @TempDir Path dir = Path.of("");

  @Test
  void hugePagesAreRequestedOnlyIfAvailable() throws IOException {
    Path setting = dir.resolve("enabled");
    assertFalse(HugePages.of(setting).available());
    assertTrue(HugePages.of(Files.writeString(setting, "always [madvise] never\n")).available());

    HugePages none = HugePages.of(Files.writeString(setting, "always madvise [never]\n"));
    Map<String, String> environment = new HashMap<>();
    none.configure(ServerRole.STORAGE, environment);
    assertEquals(Map.of(), environment);
    assertEquals(List.of(), none.jvmOptions());
  }

  @Test
  void launcherScriptUsesSameSettings() throws IOException {
    HugePages pages = HugePages.detect();
    for (ServerRole role : ServerRole.values()) {
      Map<String, String> environment = new HashMap<>();
      pages.configure(role, environment);
      List<String> started = runLauncher(role, Map.of());
      assertEquals(environment.getOrDefault(TUNABLES, ""), started.getFirst());
      assertEquals(
          pages.jvmOptions(), started.stream().filter(it -> it.endsWith("Pages")).toList());
    }
  }

  @Test
  void emptyUserTunablesArePreserved() throws IOException {
    Map<String, String> environment = new HashMap<>(Map.of(TUNABLES, ""));
    new HugePages(true).configure(ServerRole.STORAGE, environment);
    assertEquals("", runLauncher(ServerRole.STORAGE, environment).getFirst());
  }

  /// Runs the launcher script with a fake JVM. Returns `GLIBC_TUNABLES`, followed by the JVM
  /// arguments.
  private List<String> runLauncher(ServerRole role, Map<String, String> variables)
      throws IOException {
    Path release = Files.writeString(dir.resolve("release"), "JAVA_VERSION=\"25\"\n");
    Path java = Files.createDirectories(dir.resolve("bin")).resolve("java");
    // Written by a child process, since a descriptor of ours could be inherited and cause ETXTBSY.
    String script = "#!/bin/sh\nprintf '%s\\n' \"$GLIBC_TUNABLES\" \"$@\"\n";
    String write = "printf %s \"$1\" >\"$0\" && chmod 700 \"$0\"";
    Process writer = new ProcessBuilder("sh", "-c", write, java.toString(), script).start();
    assertEquals(0, writer.onExit().join().exitValue());
    String launcher = "../../../deploy/src/dist/bin/skerry";
    ProcessBuilder builder =
        new ProcessBuilder("sh", launcher, "server", role.label(), "--config", release.toString());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("SKERRY_JAVA", dir.toString());
    builder.environment().putAll(variables);
    try (var output = builder.start().inputReader()) {
      return output.lines().toList();
    }
  }
}
