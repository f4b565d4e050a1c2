package io.skerry.cli.admin;

import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Lets a paused background job go on.
@Command(
    name = "resume",
    header = "Let a paused background job go on.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin job resume balance"})
public final class JobResume implements Callable<Integer> {
  @Parameters(paramLabel = "JOB", description = "As skerry job list names it.")
  private String name = "";

  private final CommandContext shell;

  public JobResume(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.pauseJob(name, Duration.ZERO);
          shell.terminal().line(name + " goes on");
        });
  }
}
