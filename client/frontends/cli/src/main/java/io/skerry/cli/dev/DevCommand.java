package io.skerry.cli.dev;

import io.skerry.cli.shell.NeedsLinux;
import picocli.CommandLine.Command;

/// Parent of the commands that manage a local development cluster.
@NeedsLinux
@Command(
    name = "dev",
    header = "Run a local cluster, or control a standalone server.",
    description = "The files of each server are in .skerry/nodes/NODE/{conf,data,log,pid}.",
    subcommands = {
      DevStart.class,
      DevStop.class,
      DevStatus.class,
      DevAdd.class,
      DevKill.class,
      DevPause.class,
      DevResume.class,
      DevRestart.class,
      DevPartition.class,
      DevWipe.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry dev start --metadata 3 --storage 4 --sites 2",
      "  skerry dev status",
      "  skerry dev kill leader",
      "  skerry dev stop"
    })
public final class DevCommand {}
