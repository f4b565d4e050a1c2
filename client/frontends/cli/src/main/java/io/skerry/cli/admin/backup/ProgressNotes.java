package io.skerry.cli.admin.backup;

import io.skerry.cli.shell.Terminal;
import java.time.Duration;

/// Reports on a long operation on standard error, also in logs. Not thread-safe.
final class ProgressNotes {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Terminal terminal;
  private String noted = "";
  private long notedNanos = System.nanoTime();

  ProgressNotes(Terminal terminal) {
    this.terminal = terminal;
  }

  /// Prints the text if it has changed, at most once per interval.
  void note(String text) {
    if (!text.equals(noted) && System.nanoTime() - notedNanos >= INTERVAL.toNanos()) {
      terminal.note(text);
      noted = text;
      notedNanos = System.nanoTime();
    }
  }
}
