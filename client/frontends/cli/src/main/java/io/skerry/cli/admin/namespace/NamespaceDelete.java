package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceContents;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Deletes a namespace.
@Command(
    name = "delete",
    header = "Permanently delete a namespace.",
    description =
        "Shows what will be destroyed and asks you to type the name. A namespace with a locked"
            + " snapshot or a mirror link cannot be deleted. Space is freed in the background; see"
            + " skerry health. Synced folders keep their files.",
    footer = {
      "  skerry --as admin namespace delete scratch --recursive --dry-run",
      "  skerry --as admin namespace delete scratch --recursive"
    })
public final class NamespaceDelete extends AdminCommand {

  private record Result(boolean deleted, NamespaceContents namespace) {}

  @Option(
      names = {"-r", "--recursive"},
      description = "Also delete its files, snapshots, versions and trash.")
  private boolean recursive;

  @Option(
      names = {"-n", "--dry-run"},
      description = "Only show what would be deleted.")
  private boolean dryRun;

  @Mixin private DeleteConfirmation confirmation = new DeleteConfirmation();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    NamespaceContents contents = cluster.inspectNamespace(NamespaceShow.find(cluster, name).name());
    if (!contents.obstacles().isEmpty()) {
      throw CommandException.of(
          "cannot delete /" + contents.name() + ": " + String.join("; ", contents.obstacles()));
    }
    String subject = describe(contents);
    if (!recursive && !contents.isEmpty()) {
      throw CommandException.of(subject + " is not empty; to delete it all, add --recursive");
    }
    if (!dryRun) {
      confirmation.require(terminal(), contents.name(), subject);
      cluster.deleteNamespace(contents, recursive);
    }
    if (json) {
      terminal().json(new Result(!dryRun, contents));
      return;
    }
    printLine((dryRun ? "would delete " : "deleted ") + subject);
    if (!dryRun && !contents.isEmpty()) {
      printLine("Space is freed in the background, unless a backup retains it; see skerry health.");
    }
  }

  private static String describe(NamespaceContents contents) {
    return contents.isEmpty()
        ? "/" + contents.name() + " (empty)"
        : "/%s (files and directories%s: %d, size: %s, snapshots: %d, versions: %d)"
            .formatted(
                contents.name(),
                contents.hasTrash() ? " including trash" : "",
                contents.inodes(),
                Quantity.formatBytes(contents.bytes()),
                contents.snapshots(),
                contents.versions());
  }
}
