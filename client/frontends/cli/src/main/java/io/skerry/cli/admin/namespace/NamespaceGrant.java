package io.skerry.cli.admin.namespace;

import io.skerry.cli.config.AdminRunner;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.ShareStatus;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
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
            .orElseThrow(
                () ->
                    CommandException.usage(
                        "unknown role \"" + role + "\"; expected owner, writer, reader or none"));
    return AdminRunner.run(
        context(),
        List.of(),
        skerry -> {
          ClusterAdmin cluster = skerry.cluster();
          String namespaceName = NamespaceShow.find(cluster, name).name();
          NamespaceStatus changed = cluster.grantRole(namespaceName, grantee, requested);
          String line = "/" + namespaceName + ": " + formatRoles(changed);
          printLine(json ? Json.text(NamespaceList.json(changed)) : line);
          NamespaceRole defaultRole = changed.roles().getOrDefault("everybody", NamespaceRole.NONE);
          if (!requested.includes(defaultRole)) {
            terminal()
                .error(
                    grantee
                        + " still has the role "
                        + defaultRole
                        + " because it is granted to everybody");
          }
          for (ShareStatus share : skerry.files().shares().list("/" + namespaceName)) {
            if (share.grantee().equals(grantee) && !requested.includes(share.role())) {
              terminal()
                  .error(
                      "%s keeps the share of %s; see: skerry share remove --help"
                          .formatted(grantee, share.path().orElse("a deleted directory")));
            }
          }
        });
  }

  static String formatRoles(NamespaceStatus namespace) {
    return namespace.roles().entrySet().stream()
        .map(grant -> grant.getKey() + " " + grant.getValue())
        .collect(Collectors.joining(", "));
  }
}
