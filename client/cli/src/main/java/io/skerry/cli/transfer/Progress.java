package io.skerry.cli.transfer;

import io.skerry.cli.shell.Terminal;
import java.util.Optional;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/// A transfer progress bar, shown only on a TTY.
final class Progress implements AutoCloseable {
  private static final long MIB = 1 << 20;
  private static final int UPDATE_MILLIS = 200;

  private final Optional<ProgressBar> bar;

  private Progress(Optional<ProgressBar> bar) {
    this.bar = bar;
  }

  static Progress of(Terminal terminal, String task, boolean enabled) {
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
    bar.ifPresent(
        progressBar -> {
          synchronized (this) {
            progressBar.maxHint(progressBar.getMax() + bytes);
          }
        });
  }

  /// Records transferred bytes.
  void advance(long bytes) {
    bar.ifPresent(progressBar -> progressBar.stepBy(bytes));
  }

  @Override
  public void close() {
    bar.ifPresent(ProgressBar::close);
  }
}
