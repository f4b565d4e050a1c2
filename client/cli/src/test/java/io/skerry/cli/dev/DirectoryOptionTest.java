package io.skerry.cli.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.config.LocalClusterFile;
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
    Path above = Files.createDirectories(workingDir.resolve(LocalClusterFile.DIR));
    Files.createFile(above.resolve(LocalClusterFile.FILE));
    assertEquals(
        above, dir(Map.of(), Optional.empty(), Files.createDirectory(workingDir.resolve("below"))));
  }

  private Path dir(Map<String, String> variables, Optional<String> option) {
    return dir(variables, option, workingDir);
  }

  private static Path dir(Map<String, String> variables, Optional<String> option, Path directory) {
    Terminal terminal =
        new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
    CommandContext context =
        new CommandContext(
            new GlobalOptions(), terminal, variables, directory, directory, Optional.empty());
    return DirectoryOption.cluster(context, option).layout().dir();
  }
}
