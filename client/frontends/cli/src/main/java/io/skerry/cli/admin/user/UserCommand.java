package io.skerry.cli.admin.user;

import picocli.CommandLine.Command;

/// Parent of the user commands.
@Command(
    name = "user",
    header = "Manage users, their group memberships and impersonation.",
    subcommands = {
      UserList.class,
      UserShow.class,
      UserInvite.class,
      UserCreate.class,
      UserGroups.class,
      UserSetUid.class,
      UserTransfer.class,
      UserRevoke.class,
      UserDelete.class,
      UserReview.class,
      UserImpersonate.class
    },
    footerHeading = "%nExamples:%n",
    footer = {"  skerry user list", "  skerry --as admin user invite carol --groups team"})
public final class UserCommand {}
