package io.skerry.cli.admin.namespace;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.proto.types.NamespaceRole;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Gives somebody a role in a namespace.
@Command(
    name = "grant",
    header = "Say who may read, change or manage a namespace.",
    description = {
      "A role is the most that somebody may do; modes and ACLs decide within it.",
      "Owners grant roles. Of those that fit somebody the highest counts, and at first",
      "everybody is a writer: lower that to shut anybody out."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry namespace grant photos everybody none",
      "  skerry namespace grant photos group:staff writer",
      "  skerry namespace grant photos user:bob reader"
    })
public final class NamespaceGrant implements Callable<Integer> {
  @Option(names = "--json", description = "One JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the namespace.")
  private String name = "";

  @Parameters(index = "1", paramLabel = "WHO", description = "everybody, user:NAME or group:NAME.")
  private String grantee = "";

  @Parameters(index = "2", paramLabel = "ROLE", description = "owner, writer, reader or none.")
  private String role = "";

  private final CommandContext shell;

  public NamespaceGrant(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    NamespaceRole wanted =
        NamespaceRole.ofWord(role)
            .orElseThrow(
                () ->
                    CommandException.usage(
                        "no role \"" + role + "\": owner, writer, reader or none"));
    return AsAdmin.run(
        shell,
        cluster -> {
          String known = NamespaceShow.find(cluster, name).name();
          NamespaceStatus changed = cluster.grantRole(known, grantee, wanted);
          String line = "/" + known + ": " + words(changed);
          shell.terminal().line(json ? Json.text(NamespaceList.json(changed)) : line);
          NamespaceRole all = changed.roles().getOrDefault("everybody", NamespaceRole.NONE);
          if (!wanted.includes(all)) {
            shell.terminal().error(grantee + " stays a " + all + " as long as everybody is one");
          }
        });
  }

  static String words(NamespaceStatus namespace) {
    return namespace.roles().entrySet().stream()
        .map(grant -> grant.getKey() + " " + grant.getValue())
        .collect(Collectors.joining(", "));
  }
}
