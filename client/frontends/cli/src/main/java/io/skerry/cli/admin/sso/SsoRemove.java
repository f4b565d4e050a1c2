package io.skerry.cli.admin.sso;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.SignOn;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Removes the identity provider.
@Command(
    name = "remove",
    header = "Remove the provider, which suspends its accounts.",
    description =
        "The accounts keep their files and credentials. They work again once the same issuer is"
            + " configured and the person signs in, or after skerry sso link or unlink.",
    footer = {"  skerry --as admin sso remove"})
public final class SsoRemove extends AdminCommand {
  @Mixin private DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    SignOn.Provider provider = SsoShow.require(cluster);
    String accounts = provider.accounts() + " account(s)";
    if (provider.accounts() > 0) {
      confirmation.require(terminal(), "sso", "the provider's settings and suspends " + accounts);
    }
    cluster.signOn().remove();
    printLine("removed " + provider.settings().issuer() + "; suspended " + accounts);
  }
}
