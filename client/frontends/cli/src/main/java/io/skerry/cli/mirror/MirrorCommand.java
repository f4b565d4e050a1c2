package io.skerry.cli.mirror;

import picocli.CommandLine.Command;

/// Parent of the mirror commands.
@Command(
    name = "mirror",
    header = "Mirror a namespace to another cluster, one-way or two-way.",
    description = "All commands except run, conflicts and resolve need an administrator.",
    subcommands = {
      MirrorTokenCommand.class,
      MirrorCreate.class,
      MirrorRun.class,
      MirrorList.class,
      MirrorStatus.class,
      MirrorSet.class,
      MirrorPause.class,
      MirrorResume.class,
      MirrorVerify.class,
      MirrorSwitchover.class,
      MirrorFailover.class,
      MirrorFailback.class,
      MirrorAdopt.class,
      MirrorConflicts.class,
      MirrorResolve.class,
      MirrorConfirm.class,
      MirrorRevoke.class,
      MirrorDelete.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry -C paris mirror token data >token",
      "  skerry -C berlin mirror create data --token-file token",
      "  skerry mirror run"
    })
public final class MirrorCommand {}
