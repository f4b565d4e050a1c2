package io.skerry.cli.admin.sso;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Makes an account from the identity provider local.
@Command(
    name = "unlink",
    header = "Turn an account from the provider into a local one.",
    description =
        "Its devices, tokens and keys work from then on, whatever the provider says. It loses the"
            + " mapped groups, and its devices and sessions with the admin or operator role.",
    footer = {"  skerry --as admin sso unlink carol"})
public final class SsoUnlink extends AdminCommand {
  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<String> warnings =
        cluster.credentials().mirrorWarnings(AccountChange.Kind.UNLINK_USER.of(name));
    cluster.signOn().unlink(name);
    terminal().warn(warnings);
    printLine(
        name
            + " is now a local account, which the provider cannot disable; signing in through the"
            + " provider would create another account");
  }
}
