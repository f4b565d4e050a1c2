package io.skerry.cli.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.localcluster.LocalLayout;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryOptionTest {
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
    assertThrows(CommandException.class, this::start);
    Files.writeString(planted.resolve(LocalClusterFile.FILE), "cluster: theirs");
    assertEquals(planted, dir(Map.of(), Optional.of(LocalClusterFile.DIR)));
    assertThrows(CommandException.class, () -> dir(Map.of(), Optional.empty()));
    Path below = Files.createDirectory(workingDir.resolve("below"));
    assertEquals(below.resolve(LocalClusterFile.DIR), dir(Map.of(), Optional.empty(), below));

    DirectoryOption.clusterToStart(
        context(Map.of(), workingDir), Optional.of(LocalClusterFile.DIR));
    assertEquals(planted, dir(Map.of(), Optional.empty()));
  }

  @Test
  void keysAreNotCreatedInASynchronizedFolder() throws IOException {
    Files.createFile(Files.createDirectory(workingDir.resolve(".skerry-sync")).resolve("id"));
    assertThrows(CommandException.class, this::start);
  }

  private LocalLayout start() throws IOException {
    return DirectoryOption.clusterToStart(context(Map.of(), workingDir), Optional.empty()).layout();
  }

  private Path dir(Map<String, String> variables, Optional<String> option, Path directory) {
    return DirectoryOption.cluster(context(variables, directory), option).layout().dir();
  }

  private CommandContext context(Map<String, String> variables, Path directory) {
    Terminal terminal =
        new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
    return new CommandContext(
        new GlobalOptions(), terminal, variables, directory, workingDir, Optional.empty());
  }
}
