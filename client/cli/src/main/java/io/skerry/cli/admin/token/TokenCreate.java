package io.skerry.cli.admin.token;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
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
      "  skerry --as admin token create storage s9 --site b --rack r2",
      "  skerry --as admin token create metadata m4 --site b",
      "  skerry --as admin token create worker w2 --site b --ttl 15",
      "  SKERRY_TOKEN=$(skerry token create access --ttl 480) backup.sh",
      "  skerry token create access --read-only --namespace photos --note gallery"
    })
public final class TokenCreate extends Subcommand {
  private static final int JOIN_TTL_MINUTES = 60;
  private static final int MAX_JOIN_TTL_MINUTES = 7 * 24 * 60;
  private static final String ACCESS = "access";
  private static final int ACCESS_TTL_MINUTES = 24 * 60;
  private static final int MAX_ACCESS_TTL_MINUTES = 30 * 24 * 60;

  @Parameters(
      index = "0",
      paramLabel = "ROLE",
      description = "metadata, storage, worker, user, admin or access.")
  private String role = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Name of the server or user (default for access tokens: the current user).")
  private String name = "";

  @Option(names = "--rack", paramLabel = "RACK", description = "Rack of a server (default: r1).")
  private Optional<String> rack = Optional.empty();

  @Option(
      names = "--ttl",
      paramLabel = "MINUTES",
      description = "Token lifetime in minutes (default: 60, or 1440 for access tokens).")
  private Optional<Integer> minutes = Optional.empty();

  @Option(
      names = "--note",
      paramLabel = "TEXT",
      description = "Description to store with the access token.")
  private String note = "";

  @Option(names = "--read-only", description = "Restrict the access token to reads.")
  private boolean readOnly;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "Restrict the access token to files in this namespace.")
  private String namespace = "";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (role.equals(ACCESS)) {
      return createAccessToken(ttl(ACCESS_TTL_MINUTES, MAX_ACCESS_TTL_MINUTES));
    }
    if (readOnly || !namespace.isEmpty()) {
      throw CommandException.usage("--read-only and --namespace apply only to access tokens");
    }
    Role requested =
        Role.parse(role)
            .orElseThrow(
                () ->
                    CommandException.usage(
                        "role must be metadata, storage, worker, user, admin or access, not "
                            + role));
    if (name.isEmpty()) {
      throw CommandException.usage("missing server or user name");
    }
    Duration ttl = ttl(JOIN_TTL_MINUTES, MAX_JOIN_TTL_MINUTES);
    // For a server token, --site is the site of the new server, not of this client.
    String site = requested.isServer() ? context().globals().site().orElse("a") : "";
    String serverRack = requested.isServer() ? rack.orElse("r1") : "";
    return AdminRunner.run(
        context(),
        cluster -> {
          String token = cluster.createJoinToken(role, name, site, serverRack, ttl);
          printLine(json ? Json.text(Json.object("token", token)) : token);
        });
  }

  private Duration ttl(int defaultMinutes, int maxMinutes) {
    int requested = minutes.orElse(defaultMinutes);
    if (requested < 1 || requested > maxMinutes) {
      throw CommandException.usage("--ttl must be between 1 and " + maxMinutes + " minutes");
    }
    return Duration.ofMinutes(requested);
  }

  private int createAccessToken(Duration ttl) throws IOException {
    return AdminRunner.run(
        context(),
        cluster -> {
          TokenScope scope = new TokenScope(readOnly, namespace);
          NewAccessToken created = cluster.createAccessToken(name, note, ttl, scope);
          Map<String, Object> fields = new LinkedHashMap<>(TokenList.json(created.status()));
          fields.put("token", created.text());
          printLine(json ? Json.text(fields) : created.text());
        });
  }
}
