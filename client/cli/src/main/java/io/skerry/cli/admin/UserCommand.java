package io.skerry.cli.admin;

import picocli.CommandLine.Command;

/// Commands about users.
@Command(
    name = "user",
    header = "List, show, create and revoke users, set their groups, and let them act for others.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry user list", "  skerry --as admin user create carol"})
public final class UserCommand {}
