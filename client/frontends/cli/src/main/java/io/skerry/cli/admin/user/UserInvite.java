package io.skerry.cli.admin.user;

import io.skerry.cli.admin.credential.CredentialOptions;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.Invitation;
import io.skerry.client.admin.NewUser;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a join token for a new user, or for another device of an existing one.
@Command(
    name = "invite",
    header = "Invite a colleague: print a command for one device and a link for a browser.",
    description =
        "Creates the user, and the groups that do not exist. A name that is in use is refused. One"
            + " of the two works, once, for anyone who has it, so send it privately; skerry user"
            + " revoke cancels it.",
    footer = {
      "  skerry --as admin user invite carol --groups team",
      "  skerry --as admin user invite dave --uid 5001 --ttl 14d",
      "  skerry --as admin user invite dave --add-device --path /team/slides --read-only"
    })
public final class UserInvite extends Subcommand {
  private static final Duration MAX_TTL = Duration.ofDays(30);

  private record Result(
      String user,
      List<String> groups,
      String command,
      String token,
      Optional<String> link,
      Instant expires) {}

  @Parameters(paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Option(
      names = "--groups",
      paramLabel = "GROUP",
      split = ",",
      description = "Groups to add the user to.")
  private List<String> groups = List.of();

  @Option(
      names = "--uid",
      paramLabel = "N",
      converter = PosixIdConverter.class,
      description = "User ID; the user gets the files that have it (default: an unused one).")
  private int uid;

  @Option(
      names = "--add-device",
      description =
          "Invite into the account of an existing user: for another device, or after an invitation"
              + " has expired.")
  private boolean addDevice;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Lifetime of the invitation, at most 30d (default: 7d).")
  private String lifetime = "7d";

  @Mixin private final CredentialOptions options = new CredentialOptions();

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Duration ttl = Quantity.parseDuration(lifetime);
    if (ttl.toMinutes() < 1 || ttl.compareTo(MAX_TTL) > 0) {
      throw CommandException.usage(
          "--ttl must be between 1m and " + Quantity.formatDuration(MAX_TTL));
    }
    if (addDevice && (uid != 0 || !groups.isEmpty())) {
      throw CommandException.usage(
          "--add-device does not change the account; see skerry user groups and skerry user"
              + " set-uid");
    }
    return options.run(
        context(),
        AccountChange.Kind.INVITE_USER.of(name).withGroups(groups),
        (cluster, note, scope) ->
            print(
                addDevice
                    ? cluster.inviteDevice(Role.USER, name, note, ttl, scope)
                    : cluster.invite(new NewUser(name, uid, groups), note, ttl, scope)));
  }

  private void print(Invitation invitation) throws IOException {
    if (invitation.newUser()) {
      terminal().note("created user " + name);
    }
    for (Invitation.NewGroup group : invitation.newGroups()) {
      terminal().note("created group " + group.name() + group.suggestion());
    }
    if (!invitation.addedTo().isEmpty()) {
      terminal().note("added " + name + " to " + String.join(", ", invitation.addedTo()));
    }
    if (Invitation.isLoopbackOnly(invitation.token())) {
      terminal()
          .error(
              "warning: the server listens only on loopback, so other machines cannot join; see"
                  + " --host in: skerry server standalone --help");
    }
    String token = invitation.token();
    Instant expiry = invitation.expires();
    String command = ShellCommand.of("skerry join %s", token).toString();
    if (json) {
      terminal()
          .json(
              new Result(
                  name, invitation.user().groups(), command, token, invitation.link(), expiry));
    } else {
      terminal().note("send this line privately to " + name + "; it works once, until " + expiry);
      printLine(command);
      invitation.link().ifPresent(it -> terminal().note("or, for a browser, this link: " + it));
    }
  }
}
