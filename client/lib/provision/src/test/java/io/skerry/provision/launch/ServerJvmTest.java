package io.skerry.provision.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.ServerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerJvmTest {
  private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

  @TempDir Path home = Path.of("");

  private Path jars = Path.of("");
  private Path cache = Path.of("");

  @BeforeEach
  void createDistribution() throws IOException {
    jars = Files.createDirectories(home.resolve("lib").resolve("storage"));
    cache = home.resolve("lib").resolve("storage.aot");
    Files.createFile(jars.resolve("netty-b.jar"));
    Files.createFile(jars.resolve("Guava.jar"));
    Files.createFile(jars.resolve("asm.jar"));
    Files.createFile(jars.resolve("notes.txt"));
  }

  @Test
  void classPathIsSortedToMatchAotCache() {
    List<String> command = command();
    String path = command.get(command.indexOf("-cp") + 1);
    assertEquals(
        jars.resolve("Guava.jar") + ":" + jars.resolve("asm.jar") + ":" + jars + "/netty-b.jar",
        path);
  }

  @Test
  void onlyCacheThatLauncherFoundIsUsed() throws IOException {
    assertFalse(usesCache(withCaches().command(ServerRole.STORAGE, List.of())));

    Files.writeString(cache, "cache");

    assertFalse(usesCache(command()));
    assertTrue(
        withCaches().command(ServerRole.STORAGE, List.of()).contains("-XX:AOTCache=" + cache));
  }

  @Test
  void trainingWritesNewCacheAndIgnoresExistingOne() throws IOException {
    Files.writeString(cache, "cache");
    Path output = home.resolve("made.aot");
    List<String> command = withCaches().trainingCommand(ServerRole.STORAGE, output, List.of());
    assertTrue(command.contains("-XX:AOTCacheOutput=" + output));
    assertFalse(usesCache(command));
  }

  @Test
  void userOptionsOverrideDefaults() {
    assertTrue(command().contains(C1_ONLY));
    assertFalse(command("-Xss1m -XX:Tier4InvocationThreshold=5000").contains(C1_ONLY));
    assertTrue(command("-XX:+UseZGC").contains(C1_ONLY));
    assertFalse(command("-XX:+UseZGC").contains("-XX:+UseSerialGC"));
  }

  @Test
  void launcherScriptUsesSameMetadataServerOptions() throws IOException {
    Files.createDirectories(home.resolve("lib").resolve("metadata"));
    List<String> metadataOptions =
        new ArrayList<>(jvm(Map.of()).command(ServerRole.METADATA, List.of()));
    metadataOptions.removeAll(command());
    metadataOptions.removeIf(argument -> !argument.startsWith("-XX:"));
    String launcher = Files.readString(Path.of("../../../deploy/src/dist/bin/skerry"));
    assertFalse(metadataOptions.isEmpty());
    assertTrue(
        launcher.contains("'" + String.join(" ", metadataOptions) + "'"),
        metadataOptions::toString);
  }

  @Test
  void missingRoleIsReported() {
    ProvisionException failure =
        assertThrows(
            ProvisionException.class, () -> jvm(Map.of()).command(ServerRole.METADATA, List.of()));
    assertTrue(
        String.valueOf(failure.getMessage()).contains("metadata"),
        String.valueOf(failure.getMessage()));
  }

  private List<String> command(String options) {
    return jvm(Map.of(ServerJvm.OPTIONS, options)).command(ServerRole.STORAGE, List.of());
  }

  private ServerJvm jvm(Map<String, String> variables) {
    return new ServerJvm(home, new ProcessEnvironment(variables, home, home));
  }

  private List<String> command() {
    return jvm(Map.of()).command(ServerRole.STORAGE, List.of("--config", "storage.yaml"));
  }

  private static boolean usesCache(List<String> command) {
    return command.stream().anyMatch(argument -> argument.startsWith("-XX:AOTCache="));
  }

  private ServerJvm withCaches() {
    return jvm(Map.of(ServerJvm.CACHES, home.resolve("lib").toString()));
  }
}
