package io.skerry.cli.shell;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces standard input")
class DeleteConfirmationTest {
  private static void answer(String text) throws IOException {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    try (OutputStream discard = OutputStream.nullOutputStream()) {
      new DeleteConfirmation().require(new Terminal(discard, discard, true), "team", "/team");
    } finally {
      System.setIn(original);
    }
  }

  @Test
  void onlyTheExactNameConfirms() throws IOException {
    answer("team\n");
    for (String other : List.of("", "\n", "yes\n", "Team\n", "teams\n")) {
      assertThrows(CommandException.class, () -> answer(other));
    }
  }
}
