package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.DeleteConfirmation;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Deletes a user.
@Command(
    name = "delete",
    header = "Permanently delete a user.",
    description =
        "Ends the user's certificates, tokens, sessions and grants within a minute. Files remain"
            + " under the numeric uid; skerry user transfer gives them to another user. You cannot"
            + " delete yourself or the only owner of a namespace.",
    footer = {"  skerry --as admin user delete carol"})
public final class UserDelete extends AdminCommand {
  @Mixin private DeleteConfirmation confirmation = new DeleteConfirmation();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    UserAccount user =
        cluster.findUser(name).orElseThrow(() -> CommandException.of(name + ": no such user"));
    confirmation.require(
        terminal(),
        name,
        "user "
            + name
            + " with all credentials and grants"
            + UserList.formatDeletionAtHome(user.homeSite()));
    List<String> warnings =
        cluster.credentials().mirrorWarnings(AccountChange.Kind.DELETE_USER.of(name));
    cluster.deleteUser(name);
    printLine(
        json
            ? Json.text(user)
            : "deleted user " + name + "; files keep uid " + Integer.toUnsignedLong(user.uid()));
    terminal().warn(warnings);
    user.provider()
        .map(it ->
            "this person cannot sign in again until you create a user and run: "
                + ShellCommand.of("skerry sso link NAME %s", it.subject()))
        .ifPresent(terminal()::note);
  }
}
