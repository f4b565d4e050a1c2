package io.skerry.cli.admin.node;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.proto.types.ShellCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Revokes the certificates of a storage node or worker.
@Command(
    name = "revoke",
    header = "Revoke the certificates of a storage node or worker.",
    description =
        "Use this if a private key may be compromised. The node loses access within a minute but"
            + " keeps its data, and can rejoin with a new token. For a metadata server, only unused"
            + " join tokens are revoked; remove the server instead. A server that has never sent a"
            + " heartbeat loses its join tokens, and is removed if it has used one.",
    footer = {
      "  skerry --as admin node revoke s4",
      "  skerry --as admin token create storage s4 --rejoin"
    })
public final class NodeRevoke extends AdminCommand {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node or worker.")
  private String name = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    String message =
        switch (cluster.revokeNode(name)) {
          case CERTIFICATES -> "revoked " + name + "; it can rejoin with a new token";
          case REMOVED ->
              "revoked " + name + "; it never sent a heartbeat, and its name cannot be reused";
          case TOKENS_ONLY ->
              "revoked the unused join tokens of "
                  + name
                  + "; no certificate was revoked (for a metadata server, run: "
                  + ShellCommand.of("skerry node remove %s", name)
                  + ")";
        };
    printLine(message);
  }
}
