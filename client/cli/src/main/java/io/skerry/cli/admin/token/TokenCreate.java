package io.skerry.cli.admin.token;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Creates a token with which somebody may join once, or programs may act for a user.
@Command(
    name = "create",
    header = "Create a token with which a server or person may join once, or programs may act.",
    description = {
      "Role access makes a token for programs: whoever has it acts as the user until it expires or"
          + " is revoked, as often as he wants and without certificate or configuration file. In"
          + " the variable SKERRY_TOKEN every command takes it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry --as admin token create user carol",
      "  skerry --as admin token create storage s9 --site b --rack r2",
      "  skerry --as admin token create metadata m4 --site b",
      "  skerry --as admin token create worker w2 --site b --valid 15",
      "  SKERRY_TOKEN=$(skerry token create access --valid 480) backup.sh",
      "  skerry token create access --read-only --namespace photos --note gallery"
    })
public final class TokenCreate implements Callable<Integer> {
  private static final int VALID_MINUTES = 60;
  private static final int MAX_VALID_MINUTES = 7 * 24 * 60;
  private static final String ACCESS = "access";
  private static final int ACCESS_MINUTES = 24 * 60;
  private static final int MAX_ACCESS_MINUTES = 30 * 24 * 60;

  @Parameters(
      index = "0",
      paramLabel = "ROLE",
      description = "metadata, storage, worker, user, admin or access.")
  private String role = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "Name of the server or user; of access one's own is the default.")
  private String name = "";

  @Option(names = "--rack", paramLabel = "RACK", description = "Rack of a server (default: r1).")
  private Optional<String> rack = Optional.empty();

  @Option(
      names = "--valid",
      paramLabel = "MINUTES",
      description = "How long (default: 60; of access a day).")
  private Optional<Integer> minutes = Optional.empty();

  @Option(names = "--note", paramLabel = "TEXT", description = "What an access token is for.")
  private String note = "";

  @Option(names = "--read-only", description = "An access token that changes nothing.")
  private boolean readOnly;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      description = "An access token for the files of this namespace only.")
  private String namespace = "";

  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  private final CommandContext shell;

  public TokenCreate(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    if (role.equals(ACCESS)) {
      return access(valid(ACCESS_MINUTES, MAX_ACCESS_MINUTES));
    }
    if (readOnly || !namespace.isEmpty()) {
      throw CommandException.usage("--read-only and --namespace are for access tokens");
    }
    Role wanted =
        Role.ofWord(role)
            .orElseThrow(
                () ->
                    CommandException.usage(
                        "role is metadata, storage, worker, user, admin or access: " + role));
    if (name.isEmpty()) {
      throw CommandException.usage("the name of the server or user is missing");
    }
    Duration valid = valid(VALID_MINUTES, MAX_VALID_MINUTES);
    // For a server --site says where it will stand, not where this client does.
    String site = wanted.server() ? shell.globals().site().orElse("a") : "";
    String at = wanted.server() ? rack.orElse("r1") : "";
    return AsAdmin.run(
        shell,
        cluster -> {
          String token = cluster.createToken(role, name, site, at, valid);
          shell.terminal().line(json ? Json.text(Json.object("token", token)) : token);
        });
  }

  private Duration valid(int preset, int most) {
    int wanted = minutes.orElse(preset);
    if (wanted < 1 || wanted > most) {
      throw CommandException.usage("--valid must be between 1 and " + most + " minutes");
    }
    return Duration.ofMinutes(wanted);
  }

  private int access(Duration valid) throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          TokenScope scope = new TokenScope(readOnly, namespace);
          NewAccessToken made = cluster.createAccessToken(name, note, valid, scope);
          Map<String, Object> shown = new LinkedHashMap<>(TokenList.json(made.status()));
          shown.put("token", made.text());
          shell.terminal().line(json ? Json.text(shown) : made.text());
        });
  }
}
