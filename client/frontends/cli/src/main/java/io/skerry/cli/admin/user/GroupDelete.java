package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserGroup;
import io.skerry.json.Json;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Deletes a group.
@Command(
    name = "delete",
    header = "Permanently delete a group.",
    description =
        "Removes the group's grants. Files remain under the numeric gid, which is never assigned"
            + " again automatically. A primary group is deleted with its user.",
    footer = {"  skerry --as admin group delete staff"})
public final class GroupDelete extends AdminCommand {
  @Option(names = "--remove-members", description = "Delete the group even if it has members.")
  private boolean removeMembers;

  @Mixin private DeleteConfirmation confirmation = new DeleteConfirmation();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the group.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    UserGroup group =
        cluster.findGroup(name).orElseThrow(() -> CommandException.of(name + ": no such group"));
    confirmation.require(
        terminal(),
        name,
        "group " + name + " with all grants" + UserList.formatDeletionAtHome(group.homeSite()));
    List<String> warnings =
        cluster.credentials().mirrorWarnings(AccountChange.Kind.DELETE_GROUP.of(name));
    cluster.deleteGroup(name, removeMembers);
    terminal().warn(warnings);
    printLine(
        json
            ? Json.text(group)
            : "deleted group " + name + "; files keep gid " + Integer.toUnsignedLong(group.gid()));
  }
}
