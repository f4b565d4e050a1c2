package io.skerry.cli.admin.user;

import picocli.CommandLine.Command;

/// Commands about users.
@Command(
    name = "user",
    header = "List, show, create and revoke users, set their groups, and let them act for others.",
    subcommands = {
      UserList.class,
      UserShow.class,
      UserCreate.class,
      UserGroups.class,
      UserRevoke.class,
      UserActFor.class
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry user list", "  skerry --as admin user create carol"})
public final class UserCommand {}
