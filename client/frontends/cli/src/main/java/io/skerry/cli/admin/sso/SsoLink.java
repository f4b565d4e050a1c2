package io.skerry.cli.admin.sso;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.UserAccount;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Links a user to a person at the identity provider.
@Command(
    name = "link",
    header = "Let a person sign in as an existing or a revoked user.",
    description = {
      "Accounts are never linked by name or e-mail address. If carol already had a local account,"
          + " her first sign-in creates carol-2, and skerry user show carol-2 prints her subject."
          + " Linking carol to it revokes carol-2, whose files remain.",
      "",
      "The user then depends on the provider, whose mapping alone grants roles."
    },
    footer = {
      "  skerry --as admin sso link carol 5f0c7e52-8a1b-4c0e-9d57-2b6f3a9e1c44",
      "  skerry --as admin sso link dave"
    })
public final class SsoLink extends AdminCommand {
  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SUBJECT",
      description = "The person's sub claim. Omit it to allow a revoked user again.")
  private String subject = "";

  @Option(
      names = "--imported",
      description = "After a failover, link all users who came from the other site's provider.")
  private boolean imported;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    if (imported != name.isEmpty()) {
      throw CommandException.usage("specify either a user or --imported");
    }
    if (imported) {
      cluster.signOn().linkImported();
      printLine(
          "the provider now confirms the imported users; each must sign in at this site's"
              + " console within one lease (see skerry user list)");
      return;
    }
    Optional<String> revoked = cluster.signOn().link(name, subject);
    if (revoked.isPresent()) {
      printLine("revoked " + revoked.get() + ", which had this subject; its files remain");
      terminal()
          .warn(
              cluster
                  .credentials()
                  .mirrorWarnings(AccountChange.Kind.REVOKE_USER.of(revoked.get())));
    }
    printLine(name + " can sign in through the provider");
    cluster
        .findUser(name)
        .flatMap(UserAccount::provider)
        .filter(it -> !it.renewing())
        .flatMap(ProviderAccount::validUntil)
        .ifPresent(it -> printLine("without a sign-in, the user's credentials stop at " + it));
  }
}
