package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.AccessChanges;
import io.skerry.client.ShareStatus;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.json.Json;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Grants a namespace role to a user, a user group or all users.
@Command(
    name = "grant",
    header = "Grant a role to read, write or manage a namespace.",
    description = {
      "A role is an upper limit on access; file modes and ACLs still apply. Owners can grant"
          + " roles.",
      "If several grants match a user, the highest role applies. The grantee \"everybody\" starts",
      "with the role none, so a new namespace is private to its owner."
    },
    footer = {
      "  skerry namespace grant photos everybody reader",
      "  skerry namespace grant photos group:staff writer",
      "  skerry namespace grant photos user:bob reader"
    })
public final class NamespaceGrant extends Subcommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "GRANTEE",
      description = "everybody, user:NAME or group:NAME.")
  private String grantee = "";

  @Parameters(index = "2", paramLabel = "ROLE", description = "owner, writer, reader or none.")
  private String role = "";

  @Override
  public Integer call() throws IOException {
    NamespaceRole requested =
        NamespaceRole.parse(role)
            .orElseThrow(() ->
                CommandException.usage(
                    "unknown role \"" + role + "\"; expected owner, writer, reader or none"));
    return AdminRunner.run(
        context(),
        List.of(),
        skerry -> {
          String namespaceName = NamespaceShow.find(skerry.cluster(), name).name();
          print(new AccessChanges(skerry).grantRole(namespaceName, grantee, requested));
        });
  }

  private void print(AccessChanges.GrantResult result) {
    NamespaceStatus changed = result.namespace();
    String line = "/" + changed.name() + ": " + formatRoles(changed);
    printLine(json ? Json.text(changed) : line);
    for (var grant : result.higherRoles().entrySet()) {
      terminal()
          .error(
              "%s still has the role %s because it is granted to %s"
                  .formatted(grantee, grant.getValue(), grant.getKey()));
    }
    for (ShareStatus share : result.remaining()) {
      terminal()
          .error(
              "%s keeps the share of %s with %s; see: skerry share remove --help"
                  .formatted(grantee, share.path().orElse("a deleted directory"), share.grantee()));
    }
  }

  static String formatRoles(NamespaceStatus namespace) {
    return namespace.roles().entrySet().stream()
        .map(grant -> grant.getKey() + " " + grant.getValue())
        .collect(Collectors.joining(", "));
  }
}
