package io.skerry.cli.admin;

import picocli.CommandLine.Command;

/// Parent of the commands that follow a rollback.
@Command(
    name = "rollback",
    header = "Continue after servers were started from older disks.",
    subcommands = RollbackAcknowledge.class,
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin health", "  skerry --as admin rollback acknowledge"})
public final class RollbackCommand {}
