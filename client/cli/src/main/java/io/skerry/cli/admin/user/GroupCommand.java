package io.skerry.cli.admin.user;

import picocli.CommandLine.Command;

/// Commands about groups of users.
@Command(
    name = "group",
    header = "List, show and create groups of users.",
    subcommands = {GroupList.class, GroupShow.class, GroupCreate.class},
    footerHeading = "%nExamples:%n",
    footer = {"  skerry group list", "  skerry --as admin group create staff"})
public final class GroupCommand {}
