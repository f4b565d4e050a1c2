package io.skerry.proto.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  private static InputStream stream(String text, Charset charset) {
    return new ByteArrayInputStream(text.getBytes(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void everyEncodingAndLineEndingGivesTheSameText(String encoding) throws IOException {
    Charset charset = Charset.forName(encoding);
    for (String mark : List.of("", "\uFEFF")) {
      for (String end : List.of("\n", "\r\n")) {
        String text = mark + "[cold]" + end + "key = a+/=" + end;
        assertEquals("[cold]\nkey = a+/=\n", SavedText.read(stream(text, charset), "file"));

        InputStream lines = stream(text, charset);
        assertEquals(Optional.of("[cold]"), SavedText.readLine(lines, "input"));
        assertEquals(Optional.of("key = a+/="), SavedText.readLine(lines, "input"));
      }
    }
  }

  @Test
  void lettersBeyondAsciiSurvive() {
    for (byte[] saved :
        List.of(
            "# clé".getBytes(UTF_8),
            "# clé".getBytes(ISO_8859_1),
            "\uFEFF# clé".getBytes(UTF_16LE))) {
      assertEquals("# clé", SavedText.decode(saved));
    }
  }

  @Test
  void linesThatPowerShellAppendedAreRead() throws IOException {
    var joined = new SequenceInputStream(stream("old\r", UTF_8), stream("new\r\n", UTF_16LE));
    assertEquals("old\nnew\n", SavedText.read(joined, "file"));
  }

  @Test
  void tokenLosesWhatAShellKeptOfItsFile() {
    assertEquals("skj1.abc", SavedText.token("\uFFFD\uFFFDskj1.abc\r"));
    assertEquals("skj1.abc", SavedText.token("\uFEFFskj1.abc\r\n"));
  }

  @Test
  void oversizedInputIsRefusedByName() {
    byte[] large = new byte[5 << 20];
    IOException refused =
        assertThrows(
            IOException.class, () -> SavedText.read(new ByteArrayInputStream(large), "video.mp4"));
    assertTrue(String.valueOf(refused.getMessage()).startsWith("video.mp4: larger than"));
    assertThrows(
        IOException.class, () -> SavedText.readLine(new ByteArrayInputStream(large), "input"));
  }
}
