package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Accepts the loss that a rollback caused.
@Command(
    name = "acknowledge",
    header = "Accept a rollback that health reports, and resume garbage collection.",
    description =
        "Data that only the lost changes referenced is then deleted, so newer copies of the disks"
            + " become useless. First repeat the key changes that skerry health lists. Asks"
            + " before it deletes newer backups.",
    footer = {"  skerry --as admin rollback acknowledge"})
public final class RollbackAcknowledge extends AdminCommand {
  @Option(names = "--force", description = "Also if listed key changes have not been repeated.")
  private boolean force;

  @Mixin private final DeleteConfirmation confirmation = new DeleteConfirmation();

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    confirmation.whenRequired(
        terminal(), "acknowledge", confirmed -> cluster.rollbacks().acknowledge(force, confirmed));
    printLine("acknowledged the rollback");
  }
}
