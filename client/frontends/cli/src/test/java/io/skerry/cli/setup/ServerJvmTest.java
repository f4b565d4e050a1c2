package io.skerry.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.localcluster.ServerRole;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerJvmTest {
  private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

  @TempDir Path home = Path.of("");

  private Path jars = Path.of("");
  private Path cache = Path.of("");
  private CommandContext context = context(home);

  @BeforeEach
  void createDistribution() throws IOException {
    jars = Files.createDirectories(home.resolve("lib").resolve("storage"));
    cache = home.resolve("lib").resolve("storage.aot");
    context = context(home);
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
  void cacheNewerThanTheJarsIsUsed() throws IOException {
    Files.writeString(cache, "cache");
    Files.setLastModifiedTime(cache, fromNow(Duration.ofSeconds(5)));
    assertTrue(command().contains("-XX:AOTCache=" + cache));
  }

  @Test
  void cacheOlderThanTheJarsIsNotUsed() throws IOException {
    Files.writeString(cache, "cache");
    Files.setLastModifiedTime(cache, fromNow(Duration.ofSeconds(-5)));
    // Extracting an archive restores old mtimes, so only the extraction time is reliable.
    Files.setLastModifiedTime(jars, FileTime.from(Instant.EPOCH));
    assertFalse(usesCache(command()));
  }

  @Test
  void cacheOptionIsOmittedWithoutCache() {
    assertFalse(usesCache(command()));
  }

  @Test
  void trainingWritesNewCacheAndIgnoresExistingOne() throws IOException {
    Files.writeString(cache, "cache");
    Files.setLastModifiedTime(cache, fromNow(Duration.ofSeconds(5)));
    Path output = home.resolve("made.aot");
    List<String> command =
        ServerJvm.trainingCommand(context, ServerRole.STORAGE, output, List.of());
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
        new ArrayList<>(ServerJvm.command(context, ServerRole.METADATA, List.of()));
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
    CommandException failure =
        assertThrows(
            CommandException.class,
            () -> ServerJvm.command(context, ServerRole.METADATA, List.of()));
    assertTrue(failure.line().contains("metadata"), failure.line());
  }

  private List<String> command(String options) {
    return ServerJvm.command(
        context.withVariable(ServerJvm.OPTIONS, options), ServerRole.STORAGE, List.of());
  }

  private static CommandContext context(Path home) {
    Terminal terminal =
        new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
    return new CommandContext(
        new GlobalOptions(), terminal, Map.of(), home, home, Optional.of(home));
  }

  private List<String> command() {
    return ServerJvm.command(context, ServerRole.STORAGE, List.of("--config", "storage.yaml"));
  }

  private static boolean usesCache(List<String> command) {
    return command.stream().anyMatch(argument -> argument.startsWith("-XX:AOTCache="));
  }

  private static FileTime fromNow(Duration offset) {
    return FileTime.from(Instant.now().plus(offset));
  }
}
