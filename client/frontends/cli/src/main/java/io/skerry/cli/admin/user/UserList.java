package io.skerry.cli.admin.user;

import io.skerry.cli.admin.credential.CredentialList;
import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.UserAccount;
import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Lists the users.
@Command(
    name = "list",
    header = "List the users.",
    description =
        "Administrators and operators also see the last activity, to within 15 seconds, and the"
            + " highest role of each user's devices and browser sessions.",
    footer = {"  skerry user list", "  skerry user list --json"})
public final class UserList extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON array.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<UserAccount> users = cluster.users();
    if (json) {
      terminal().json(users);
      return;
    }
    print(users, terminal());
  }

  static void print(List<UserAccount> users, Terminal terminal) {
    Table table =
        new Table(
            "USER",
            "UID",
            "GROUP",
            "GID",
            "OTHER GROUPS",
            "ROLE",
            "LAST ACTIVE",
            "SSO",
            "REVOKED",
            "MAY IMPERSONATE",
            "FROM SITE");
    for (UserAccount user : users) {
      table.row(
          user.name(),
          Integer.toUnsignedLong(user.uid()),
          user.group(),
          Integer.toUnsignedLong(user.gid()),
          String.join(", ", user.groups()),
          user.role().map(Role::label).orElse("-"),
          CredentialList.lastActive(user.lastActive()),
          user.provider().map(UserList::formatLease).orElse(""),
          formatRevokedAt(user),
          formatImpersonation(user, ""),
          user.homeSite().orElse(""));
    }
    table.print(terminal);
  }

  /// Returns what deleting an imported account also does, to follow the account's name.
  static String formatDeletionAtHome(Optional<String> homeSite) {
    return homeSite
        .map(it -> ", and at site " + it + " once a mirror copies from here to there")
        .orElse("");
  }

  /// Formats the state of an account from the identity provider.
  static String formatLease(ProviderAccount account) {
    String preposition = account.state() == AccountState.ACTIVE ? " until " : " at ";
    return account.state().label()
        + account
            .validUntil()
            .map(it -> preposition + it.truncatedTo(ChronoUnit.SECONDS))
            .orElse("");
  }

  /// Formats the uid ranges that the user may impersonate.
  static String formatImpersonation(UserAccount user, String ifEmpty) {
    return user.impersonationRanges().isEmpty()
        ? ifEmpty
        : user.impersonationRanges().stream()
            .map(IdRange::toString)
            .collect(Collectors.joining(","));
  }

  /// Returns the time the user's certificates were last revoked, or an empty string if never.
  static String formatRevokedAt(UserAccount user) {
    return user.revokedAt().map(Instant::toString).orElse("");
  }
}
