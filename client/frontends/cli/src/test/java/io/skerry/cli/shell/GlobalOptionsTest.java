package io.skerry.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GlobalOptionsTest {
  @Test
  void timeoutIsSecondsOrDuration() {
    var converter = new GlobalOptions.TimeoutConverter();
    assertEquals(List.of(7, 2, 60), Stream.of("7", "2s", "1m").map(converter::convert).toList());
    for (String invalid : List.of("0", "0s", "-1", "1500ms", "2x", "", "4294967297")) {
      assertThrows(CommandException.class, () -> converter.convert(invalid), invalid);
    }
  }
}
