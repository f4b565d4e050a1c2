package io.skerry.cli.transfer;

import io.skerry.cli.shell.Terminal;
import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/// A transfer progress bar, shown only on a TTY.
public final class Progress implements AutoCloseable {
  private static final long MIB = 1 << 20;
  private static final int UPDATE_MILLIS = 200;

  private final Optional<ProgressBar> bar;

  private Progress(Optional<ProgressBar> bar) {
    this.bar = bar;
  }

  /// Starts a bar labeled `task`. It is thread-safe.
  public static Progress of(Terminal terminal, String task, boolean enabled) {
    if (!enabled || !terminal.isInteractive()) {
      return new Progress(Optional.empty());
    }
    return new Progress(
        Optional.of(
            new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(0)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(UPDATE_MILLIS)
                .setUnit("M", MIB)
                .showSpeed()
                .clearDisplayOnFinish()
                .build()));
  }

  /// Adds newly discovered bytes to the total.
  void addToTotal(long bytes) {
    bar.ifPresent(progressBar -> {
      synchronized (this) {
        progressBar.maxHint(progressBar.getMax() + bytes);
      }
    });
  }

  /// Records transferred bytes.
  void advance(long bytes) {
    bar.ifPresent(progressBar -> progressBar.stepBy(bytes));
  }

  /// Sets the position and the total, in bytes, and the text after the bar.
  public void update(long bytes, long totalBytes, String text) {
    bar.ifPresent(
        progressBar -> progressBar.maxHint(totalBytes).stepTo(bytes).setExtraMessage(" " + text));
  }

  @Override
  public void close() {
    bar.ifPresent(ProgressBar::close);
  }
}
