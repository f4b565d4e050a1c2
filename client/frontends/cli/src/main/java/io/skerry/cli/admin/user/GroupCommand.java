package io.skerry.cli.admin.user;

import picocli.CommandLine.Command;

/// Parent of the user group commands.
@Command(
    name = "group",
    header = "List, show, create and delete user groups.",
    subcommands = {GroupList.class, GroupShow.class, GroupCreate.class, GroupDelete.class},
    footerHeading = "%nExamples:%n",
    footer = {"  skerry group list", "  skerry --as admin group create staff"})
public final class GroupCommand {}
