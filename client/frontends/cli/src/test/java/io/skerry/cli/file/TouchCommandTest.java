package io.skerry.cli.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class TouchCommandTest {
  @Test
  void parsesTimesWithAndWithoutOffset() {
    assertEquals(Instant.parse("2026-01-31T12:00:00Z"), Quantity.parseTime("2026-01-31T12:00:00Z"));
    assertEquals(
        Instant.parse("2026-01-31T10:00:00Z"), Quantity.parseTime("2026-01-31T12:00:00+02:00"));
    assertEquals(
        LocalDate.of(2026, 1, 31).atStartOfDay(ZoneId.systemDefault()).toInstant(),
        Quantity.parseTime("2026-01-31"));
  }

  @Test
  void rejectsInvalidTime() {
    assertThrows(CommandException.class, () -> Quantity.parseTime("2026-13-01"));
  }
}
