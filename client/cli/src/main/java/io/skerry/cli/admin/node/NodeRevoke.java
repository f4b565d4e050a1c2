package io.skerry.cli.admin.node;

import io.skerry.cli.admin.AsAdmin;
import io.skerry.cli.shell.CommandContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Refuses the certificates of a storage node or worker.
@Command(
    name = "revoke",
    header = "Refuse the certificates that a storage node or worker was given.",
    description =
        "For a certificate that others may have. The node is shut out within a minute and keeps"
            + " what it holds; a new token and certificate bring it back. A metadata server only"
            + " loses its unused join tokens: remove it instead. A server of any role that has"
            + " never reported loses its join tokens, and is removed if it has used one.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node revoke s4", "  skerry --as admin token create storage s4"})
public final class NodeRevoke implements Callable<Integer> {
  @Parameters(paramLabel = "NODE", description = "Name of the storage node or worker.")
  private String name = "";

  private final CommandContext shell;

  public NodeRevoke(CommandContext shell) {
    this.shell = shell;
  }

  @Override
  public Integer call() throws IOException {
    return AsAdmin.run(
        shell,
        cluster -> {
          String done =
              switch (cluster.revokeNode(name)) {
                case CERTIFICATES -> "revoked " + name + "; it comes back with a new certificate";
                case NAME ->
                    "revoked " + name + "; it had never reported, and its name is not used again";
                case TOKENS_ONLY ->
                    "took back unused tokens of "
                        + name
                        + "; no certificate was revoked"
                        + " (that of a metadata server goes with: skerry node remove "
                        + name
                        + ")";
              };
          shell.terminal().line(done);
        });
  }
}
