package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Spelling;
import io.skerry.transport.net.HostPort;
import io.skerry.transport.security.JoinToken;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a user, missing groups and a join token. Can be repeated after any failure.
@Command(
    name = "invite",
    header = "Invite a colleague: print the command with which one device joins.",
    description =
        "Creates the user and the groups if they do not exist. For an existing user, adds the"
            + " groups and invites another device. The line works once and for anyone who has it,"
            + " so send it privately; skerry user revoke cancels it.",
    footer = {
      "  skerry --as admin user invite carol --groups team",
      "  skerry --as admin user invite dave --ttl 14d"
    })
public final class UserInvite extends Subcommand {
  private static final Duration MAX_TTL = Duration.ofDays(30);

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Option(
      names = "--groups",
      paramLabel = "GROUP",
      split = ",",
      description = "Groups to add the user to.")
  private List<String> groups = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Lifetime of the invitation, at most 30d (default: 7d).")
  private String lifetime = "7d";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Duration ttl = Quantity.parseDuration(lifetime);
    if (ttl.toMinutes() < 1 || ttl.compareTo(MAX_TTL) > 0) {
      throw CommandException.usage(
          "--ttl must be between 1m and " + Quantity.formatDuration(MAX_TTL));
    }
    return AdminRunner.run(context(), cluster -> invite(cluster, ttl));
  }

  private void invite(ClusterAdmin cluster, Duration ttl) throws IOException {
    Optional<UserAccount> existing =
        cluster.users().stream().filter(user -> user.name().equals(name)).findFirst();
    UserAccount user = addGroups(cluster, existing.isPresent() ? existing.get() : create(cluster));
    Instant expiry = Instant.now().plus(ttl).truncatedTo(ChronoUnit.SECONDS);
    String token = cluster.createJoinToken(Role.USER.label(), name, "", "", ttl);
    if (existing.isPresent()) {
      terminal().note("user " + name + " already exists; inviting another device");
    }
    if (JoinToken.parse(token).servers().stream().allMatch(UserInvite::isLoopback)) {
      terminal()
          .error(
              "warning: the server listens only on loopback, so other machines cannot join; see"
                  + " --host in: skerry server standalone --help");
    }
    String command = "skerry join " + token;
    if (json) {
      Map<String, Object> fields = Json.object("user", name, "groups", user.groups());
      fields.putAll(Json.object("command", command, "token", token, "expires", expiry));
      terminal().json(fields);
    } else {
      terminal().note("send this line privately to " + name + "; it works once, until " + expiry);
      printLine(command);
    }
  }

  private UserAccount create(ClusterAdmin cluster) throws IOException {
    UserAccount user = cluster.createUser(name, 0, List.of());
    terminal().note("created user " + name);
    return user;
  }

  private UserAccount addGroups(ClusterAdmin cluster, UserAccount user) throws IOException {
    List<String> added =
        groups.stream()
            .distinct()
            .filter(group -> !group.equals(user.group()) && !user.groups().contains(group))
            .toList();
    if (added.isEmpty()) {
      return user;
    }
    List<String> known = cluster.groups().stream().map(UserGroup::name).toList();
    for (String group : added) {
      if (!known.contains(group)) {
        cluster.createGroup(group, 0);
        terminal().note("created group " + group + Spelling.suggestion(group, known));
      }
    }
    UserAccount updated =
        cluster.setUserGroups(name, Stream.concat(user.groups().stream(), added.stream()).toList());
    terminal().note("added " + name + " to " + String.join(", ", added));
    return updated;
  }

  private static boolean isLoopback(String server) {
    HostPort address = HostPort.parse(server);
    return address
        .literal()
        .map(InetAddress::isLoopbackAddress)
        .orElseGet(() -> address.host().equals("localhost"));
  }
}
