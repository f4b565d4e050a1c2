package io.skerry.cli.admin.sso;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Subcommand;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.SignOn;
import io.skerry.proto.files.SavedText;
import io.skerry.proto.types.ProviderSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Tests and sets the identity provider.
@Command(
    name = "configure",
    header = "Test and set the identity provider.",
    description = {
      "Members of the admission group get an account when they first sign in at the shared console."
          + " A VALUE is a value of the groups claim, exactly as the provider sends it.",
      "",
      "Running the command again replaces all settings and mappings; only the secret is kept if it"
          + " is omitted. Mapped groups are created if they do not exist."
    },
    footer = {
      "  skerry --as admin sso configure https://id.example.com/realms/acme \\",
      "      --client-id skerry --client-secret-file secret.txt --admit staff \\",
      "      --group engineering=eng --admin it-admins"
    })
public final class SsoConfigure extends Subcommand {
  private static final int MAX_FILE_BYTES = 256 << 10;

  @Parameters(paramLabel = "ISSUER", description = "Issuer URL of the provider.")
  private String issuer = "";

  @Option(
      names = "--client-id",
      required = true,
      paramLabel = "ID",
      description = "Skerry's client ID at the provider.")
  private String clientId = "";

  @Option(
      names = "--client-secret-file",
      paramLabel = "FILE",
      description = "File with the client secret, or - for standard input.")
  private Optional<String> secretFile = Optional.empty();

  @Option(
      names = "--admit",
      required = true,
      paramLabel = "VALUE",
      description = "The admission group: only its members may sign in.")
  private String admission = "";

  @Option(
      names = "--group",
      paramLabel = "VALUE=GROUP",
      description = "Make the people with this value members of a group. Repeatable.")
  private List<String> groups = List.of();

  @Option(
      names = "--admin",
      paramLabel = "VALUE",
      description = "Grant the admin role to the people with this value. Repeatable.")
  private List<String> admins = List.of();

  @Option(
      names = "--operator",
      paramLabel = "VALUE",
      description = "Grant the operator role likewise. Repeatable.")
  private List<String> operators = List.of();

  @Option(
      names = "--groups-claim",
      paramLabel = "CLAIM",
      description =
          "Claim that lists a person's groups, such as realm_access.roles (default: groups).")
  private String claim = "groups";

  @Option(
      names = "--scopes",
      paramLabel = "SCOPE",
      split = ",",
      description =
          "Scopes to request (default: those of openid, profile, email, offline_access and groups"
              + " that the provider offers).")
  private List<String> scopes = List.of();

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description =
          "PEM file with the CAs of the provider's HTTPS certificate, if they are private.")
  private Optional<String> caFile = Optional.empty();

  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      description =
          "How long an account works after the provider last confirmed it, from 1m to 24h"
              + " (default: 24h).")
  private String lease = "24h";

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Duration duration = Quantity.parseDuration(lease);
    if (duration.toMinutes() < 1 || duration.compareTo(ProviderSettings.MAX_LEASE) > 0) {
      throw CommandException.usage("--lease must be between 1m and 24h");
    }
    var mapping = new ProviderSettings.Mapping(claim, admission, mappedGroups(), admins, operators);
    String ca = caFile.isPresent() ? read(caFile.get()) : "";
    if (ca.contains("PRIVATE KEY")) {
      throw CommandException.usage("--ca-file must contain only certificates, not a private key");
    }
    String secret = secretFile.isPresent() ? read(secretFile.get()).strip() : "";
    var settings = new ProviderSettings(issuer, clientId, ca, scopes, mapping, duration);
    return AdminRunner.run(context(), cluster -> configure(cluster, settings, secret));
  }

  /// Splits at the last `=`, because a value may be an LDAP name.
  private List<ProviderSettings.Group> mappedGroups() throws IOException {
    List<ProviderSettings.Group> mapped = new ArrayList<>();
    for (String text : groups) {
      int at = text.lastIndexOf('=');
      if (at <= 0) {
        throw CommandException.usage("--group takes VALUE=GROUP, not " + text);
      }
      mapped.add(new ProviderSettings.Group(text.substring(0, at), text.substring(at + 1)));
    }
    return mapped;
  }

  private String read(String file) throws IOException {
    String text =
        file.equals("-") ? Terminal.readFirstLine() : SavedText.read(context().localPath(file));
    if (text.isBlank() || text.length() > MAX_FILE_BYTES) {
      throw CommandException.of(file + ": empty or too large");
    }
    return text;
  }

  private void configure(ClusterAdmin cluster, ProviderSettings settings, String secret)
      throws IOException {
    Optional<SignOn.Provider> before = cluster.signOn().provider();
    SignOn.Provider provider = cluster.signOn().configure(settings, secret);
    before.stream()
        .flatMap(it -> SsoShow.grants(it.settings().mapping()).stream())
        .filter(it -> !SsoShow.grants(settings.mapping()).contains(it))
        .forEach(it -> terminal().error("warning: removed the mapping " + it));
    if (!provider.settings().scopes().contains("offline_access")) {
      terminal()
          .error(
              "warning: without the scope offline_access, people may have to sign in every "
                  + lease
                  + " to keep their devices and keys working");
    }
    if (json) {
      terminal().json(provider);
      return;
    }
    terminal().note("the provider responds, publishes signing keys and does not reject the client");
    SsoShow.print(terminal(), provider);
  }
}
