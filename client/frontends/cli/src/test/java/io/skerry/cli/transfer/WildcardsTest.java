package io.skerry.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.GlobalOptions;
import io.skerry.cli.shell.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WildcardsTest {
  @TempDir Path directory = Path.of("");

  private List<String> expand(String argument) throws IOException {
    Terminal terminal = new Terminal(System.out, System.err, false);
    return Wildcards.expand(
        new CommandContext(
            new GlobalOptions(), terminal, Map.of(), directory, directory, Optional.empty()),
        argument);
  }

  @Test
  void expandsOnlyAsterisksAndQuestionMarks() throws IOException {
    Files.createDirectory(directory.resolve("d"));
    for (String name : List.of("d/b.txt", "d/a.txt", "d/[a]{x}.txt", "d/plain", "-")) {
      Files.createFile(directory.resolve(name));
    }
    assertEquals(List.of("d/a.txt", "d/b.txt"), expand("d/?.txt"));
    assertEquals(List.of("d/[a]{x}.txt"), expand("d/[a]{x}*"));
    assertEquals(List.of("d/[a]{x}.txt", "d/a.txt", "d/b.txt", "d/plain"), expand("d/*.*"));
    assertEquals(List.of("./-", "./d"), expand("*"), "a match never means standard input");
    assertEquals(List.of("d/[ab].txt"), expand("d/[ab].txt"));
    assertThrows(CommandException.class, () -> expand("d/*.pdf"));
  }
}
