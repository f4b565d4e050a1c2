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
  @TempDir Path here = Path.of("");

  @Test
  void variableNamesTheFolderOfAClusterThatIsStillToBeMade() {
    Path wanted = here.resolve("elsewhere");
    assertEquals(wanted, dir(Map.of("SKERRY_DIR", wanted.toString()), Optional.empty()));
  }

  @Test
  void optionWinsOverVariable() {
    Map<String, String> variables = Map.of("SKERRY_DIR", here.resolve("elsewhere").toString());
    assertEquals(here.resolve("asked"), dir(variables, Optional.of("asked")));
  }

  @Test
  void nearestClusterUpwardsIsFoundElseOneIsMadeHere() throws IOException {
    assertEquals(here.resolve(LocalClusterFile.DIR), dir(Map.of(), Optional.empty()));
    Path above = Files.createDirectories(here.resolve(LocalClusterFile.DIR));
    Files.createFile(above.resolve(LocalClusterFile.FILE));
    assertEquals(
        above, dir(Map.of(), Optional.empty(), Files.createDirectory(here.resolve("below"))));
  }

  private Path dir(Map<String, String> variables, Optional<String> option) {
    return dir(variables, option, here);
  }

  private static Path dir(Map<String, String> variables, Optional<String> option, Path directory) {
    Terminal terminal =
        new Terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
    CommandContext shell =
        new CommandContext(
            new GlobalOptions(), terminal, variables, directory, directory, Optional.empty());
    return DirectoryOption.cluster(shell, option).layout().dir();
  }
}
