package io.skerry.provision.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.ProvisionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalDirectoriesTest {
  @TempDir Path workingDir = Path.of("");

  @Test
  void variableSelectsDirectoryThatDoesNotExistYet() {
    Path expected = workingDir.resolve("elsewhere");
    assertEquals(expected, dir(Map.of("SKERRY_DIR", expected.toString()), Optional.empty()));
  }

  @Test
  void optionWinsOverVariable() {
    Map<String, String> variables =
        Map.of("SKERRY_DIR", workingDir.resolve("elsewhere").toString());
    assertEquals(workingDir.resolve("explicit"), dir(variables, Optional.of("explicit")));
  }

  @Test
  void searchesAncestorsAndDefaultsToWorkingDirectory() throws IOException {
    assertEquals(workingDir.resolve(LocalClusterFile.DIR), dir(Map.of(), Optional.empty()));
    LocalLayout started = start();
    Path above = started.dir();
    Files.writeString(started.file(), "cluster: mine");
    started.onChange().run();
    assertEquals(
        above, dir(Map.of(), Optional.empty(), Files.createDirectory(workingDir.resolve("below"))));
  }

  private Path dir(Map<String, String> variables, Optional<String> option) {
    return dir(variables, option, workingDir);
  }

  @Test
  void downloadedDirectoryIsRefusedUntilItIsStartedExplicitly() throws IOException {
    Path planted = Files.createDirectory(workingDir.resolve(LocalClusterFile.DIR));
    assertThrows(ProvisionException.class, this::start);
    Files.writeString(planted.resolve(LocalClusterFile.FILE), "cluster: theirs");
    assertEquals(planted, dir(Map.of(), Optional.of(LocalClusterFile.DIR)));
    assertThrows(ProvisionException.class, () -> dir(Map.of(), Optional.empty()));
    Path below = Files.createDirectory(workingDir.resolve("below"));
    assertEquals(below.resolve(LocalClusterFile.DIR), dir(Map.of(), Optional.empty(), below));

    directories(Map.of(), workingDir).selectToStart(Optional.of(Path.of(LocalClusterFile.DIR)));
    assertEquals(planted, dir(Map.of(), Optional.empty()));
  }

  @Test
  void keysAreNotCreatedInASynchronizedFolder() throws IOException {
    Files.createFile(Files.createDirectory(workingDir.resolve(".skerry-sync")).resolve("id"));
    assertThrows(ProvisionException.class, this::start);
  }

  private LocalLayout start() throws IOException {
    return directories(Map.of(), workingDir).selectToStart(Optional.empty());
  }

  private Path dir(Map<String, String> variables, Optional<String> option, Path directory) {
    return directories(variables, directory).select(option.map(Path::of)).dir();
  }

  private LocalDirectories directories(Map<String, String> variables, Path directory) {
    return new LocalDirectories(
        new ProcessEnvironment(variables, directory, workingDir), Assertions::fail);
  }
}
