package io.skerry.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.Terminal.Stream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TerminalTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(ints = {0x07, '\t', '\n', '\r', 0x1b, 0x7f, 0x9b, 0x200f, 0x202e, 0x2066})
  void aTtyGetsNoControlCharacterEvenIfErrorsAreRedirected(int control) {
    String name = "é" + (char) control + "b";
    Terminal terminal = new Terminal(out, err, Set.of(Stream.OUT));
    terminal.line(name);
    terminal.fields("1", name);
    terminal.note(name);
    assertEquals("é?b\n1\té?b\n", out.toString(UTF_8));
    assertEquals("é?b\n", err.toString(UTF_8));
  }

  @Test
  void pipedOutputIsExactWhileErrorsAreSanitized() {
    String name = "a\033]52;b\007";
    Terminal terminal = new Terminal(out, err, Set.of(Stream.ERR));
    terminal.line(name);
    terminal.error(name);
    terminal.stackTrace(new IOException(name));
    assertEquals(name + '\n', out.toString(UTF_8));
    String expected = "skerry: a?]52;b?\njava.io.IOException: a?]52;b?\n";
    assertTrue(err.toString(UTF_8).startsWith(expected), err::toString);
  }

  @Test
  void jsonEscapesControlCharactersWithoutLoss() {
    new Terminal(out, err, Set.of(Stream.OUT)).json("" + (char) 0x9b + (char) 0x202e);
    assertEquals("\"\\u009b\\u202e\"\n", out.toString(UTF_8));
  }

  @Test
  void nothingIsOfferedIfInputIsRedirected() throws IOException {
    assertFalse(new Terminal(out, err, Set.of(Stream.OUT, Stream.ERR)).offer("Start?"));
    assertEquals(0, err.size());
  }
}
