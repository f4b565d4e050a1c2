package io.skerry.cli.admin;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Accepts the loss that a rollback caused.
@Command(
    name = "acknowledge",
    header = "Accept a rollback that health reports, and resume garbage collection.",
    description =
        "Data that only the lost changes referenced is then deleted, so newer copies of the disks"
            + " become useless. First repeat the key changes that skerry health lists.",
    footer = {"  skerry --as admin rollback acknowledge"})
public final class RollbackAcknowledge extends AdminCommand {
  @Option(names = "--force", description = "Also if listed key changes have not been repeated.")
  private boolean force;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    cluster.rollbacks().acknowledge(force);
    printLine("acknowledged the rollback");
  }
}
