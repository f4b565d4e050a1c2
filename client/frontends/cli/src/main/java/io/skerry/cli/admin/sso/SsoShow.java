package io.skerry.cli.admin.sso;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Quantity;
import io.skerry.cli.shell.Table;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.SignOn;
import io.skerry.proto.types.ProviderSettings;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Shows the identity provider.
@Command(
    name = "show",
    header = "Show the provider, its mappings and the redirect URI to register.",
    footer = {"  skerry --as admin sso show"})
public final class SsoShow extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    SignOn.Provider provider = require(cluster);
    if (json) {
      terminal().json(provider);
    } else {
      print(terminal(), provider);
    }
  }

  static SignOn.Provider require(ClusterAdmin cluster) throws IOException {
    return cluster
        .signOn()
        .provider()
        .orElseThrow(() ->
            CommandException.of("no provider is configured; see: skerry sso configure --help"));
  }

  static void print(Terminal terminal, SignOn.Provider provider) {
    ProviderSettings settings = provider.settings();
    Table table =
        new Table("issuer:", settings.issuer())
            .row("client ID:", settings.clientId())
            .row(
                "redirect URI:",
                provider
                    .redirectUri()
                    .orElse(
                        "CONSOLE_URL" + SignOn.CALLBACK_PATH + " (no shared console has started)"))
            .row("scopes:", String.join(" ", settings.scopes()))
            .row("trusted CAs:", settings.caCertificates().isEmpty() ? "public" : "from --ca-file")
            .row("groups claim:", settings.mapping().claim())
            .row("admits:", settings.mapping().admission());
    grants(settings.mapping()).forEach(grant -> table.row("maps:", grant));
    table
        .row("lease:", Quantity.formatDuration(settings.lease()))
        .row("accounts:", provider.accounts())
        .row("state:", provider.problem().map(reason -> "failing: " + reason).orElse("ok"))
        .print(terminal);
  }

  static List<String> grants(ProviderSettings.Mapping mapping) {
    return Stream.of(
            mapping.groups().stream().map(it -> it.value() + " to group " + it.group()),
            mapping.admins().stream().map(it -> it + " to the admin role"),
            mapping.operators().stream().map(it -> it + " to the operator role"))
        .flatMap(lines -> lines)
        .toList();
  }
}
