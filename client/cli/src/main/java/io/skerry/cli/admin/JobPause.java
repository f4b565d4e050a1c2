package io.skerry.cli.admin;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Quantity;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Stops a background job for a while.
@Command(
    name = "pause",
    header = "Stop a background job for a while.",
    description =
        "It goes on by itself when the time is over. Without repair, copies that are missing stay"
            + " missing; without reclaim, deleted files keep their room.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin job pause balance 8h   no data moves until the evening",
      "  skerry --as admin job pause scrub 12h    nor are disks read beside a large job"
    })
public final class JobPause implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "JOB", description = "As skerry job list names it.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "TIME", description = "Like 30m or 8h, at most 7d.")
  private String time = "";

  private final CommandContext shell;

  public JobPause(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          cluster.pauseJob(name, Quantity.duration(time));
          shell.terminal().line(name + " is paused for " + time);
        });
  }
}
