package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.Terminal;
import io.skerry.syncdaemon.jobs.JobOutput;

/// Prints the messages of jobs to standard error.
record TerminalOutput(Terminal terminal) implements JobOutput {
  @Override
  public void note(String line) {
    terminal.note(line);
  }

  @Override
  public void error(String line) {
    terminal.error(line);
  }
}
