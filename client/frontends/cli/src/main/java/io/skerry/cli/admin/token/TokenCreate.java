package io.skerry.cli.admin.token;

import io.skerry.cli.admin.credential.CredentialOptions;
import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.json.Json;
import io.skerry.proto.types.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a single-use join token or a reusable access token.
@Command(
    name = "create",
    header = "Create a join token or an access token.",
    description = {
      "A join token lets one server or user run skerry join once. The role \"access\" creates a"
          + " reusable bearer token instead: it authenticates as the user until it expires or is"
          + " revoked, and needs no certificate or configuration file. Pass it in the SKERRY_TOKEN"
          + " environment variable."
    },
    footer = {
      "  skerry --as admin token create user carol",
      "  skerry --as admin token create operator oncall",
      "  skerry --as admin token create gateway s3",
      "  skerry --as admin token create storage s9 --site b --rack r2",
      "  skerry --as admin token create metadata m4 --site b",
      "  skerry --as admin token create worker w2 --site b --ttl 15m",
      "  SKERRY_TOKEN=$(skerry token create access --ttl 8h) backup.sh",
      "  skerry token create access --read-only --path /photos --note gallery"
    })
public final class TokenCreate extends Subcommand {
  private static final Duration JOIN_TTL = Duration.ofHours(1);
  private static final Duration MAX_JOIN_TTL = Duration.ofDays(7);
  private static final String ACCESS = "access";
  private static final Duration ACCESS_TTL = Duration.ofDays(1);
  private static final Duration MAX_ACCESS_TTL = Duration.ofDays(30);

  private record JoinResult(String token) {}

  private record AccessResult(String token, CredentialStatus status) {}

  @Parameters(
      index = "0",
      paramLabel = "ROLE",
      description =
          "metadata, storage, worker, user, operator (read-only), gateway, admin or access.")
  private String role = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "Name of the server, gateway or user (default for access tokens: the current user).")
  private String name = "";

  @Option(names = "--rack", paramLabel = "RACK", description = "Rack of a server (default: r1).")
  private Optional<String> rack = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      description = "Token lifetime (default: 1h, or 1d for access tokens).")
  private Optional<String> lifetime = Optional.empty();

  @Mixin private final CredentialOptions options = new CredentialOptions();

  @Option(
      names = "--rejoin",
      description = "Allow the name of an existing server that needs a new certificate.")
  private boolean rejoin;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (role.equals(ACCESS)) {
      return createAccessToken(ttl(ACCESS_TTL, MAX_ACCESS_TTL));
    }
    Role requested =
        Role.parse(role)
            .filter(it -> it != Role.MIRROR)
            .orElseThrow(() ->
                CommandException.usage(
                    "role must be metadata, storage, worker, user, operator, gateway, admin"
                        + " or access, not "
                        + role));
    if (name.isEmpty()) {
      throw CommandException.usage("missing server or user name");
    }
    Duration ttl = ttl(JOIN_TTL, MAX_JOIN_TTL);
    if (!requested.isServer()) {
      CredentialOptions.Action create =
          (cluster, note, scope) ->
              print(cluster.createDeviceToken(requested, name, note, ttl, scope));
      return requested == Role.USER
          ? options.run(context(), AccountChange.Kind.INVITE_USER.of(name), create)
          : options.run(context(), create);
    }
    if (options.isPresent()) {
      throw CommandException.usage("--note, --path and --read-only do not apply to servers");
    }
    // Here --site is the site of the new server, not of this client.
    String site = context().globals().site().orElse("a");
    String serverRack = rack.orElse("r1");
    return AdminRunner.run(
        context(),
        cluster -> {
          String token =
              rejoin
                  ? cluster.createRejoinToken(requested, name, site, serverRack, ttl)
                  : cluster.createJoinToken(requested, name, site, serverRack, ttl);
          print(token);
        });
  }

  private void print(String joinToken) throws IOException {
    printLine(json ? Json.text(new JoinResult(joinToken)) : joinToken);
  }

  private Duration ttl(Duration defaultTtl, Duration maxTtl) {
    Duration requested = lifetime.map(Quantity::parseDuration).orElse(defaultTtl);
    if (requested.toMinutes() < 1 || requested.compareTo(maxTtl) > 0) {
      throw CommandException.usage(
          "--ttl must be between 1m and " + Quantity.formatDuration(maxTtl));
    }
    return requested;
  }

  private int createAccessToken(Duration ttl) throws IOException {
    return options.run(
        context(),
        AccountChange.Kind.CREATE_TOKEN.of(name),
        (cluster, note, scope) -> {
          NewAccessToken created = cluster.createAccessToken(name, note, ttl, scope);
          AccessResult result = new AccessResult(created.text(), created.status());
          printLine(json ? Json.text(result) : created.text());
        });
  }
}
