package io.skerry.cli.admin.node;

import io.skerry.cli.shell.CommandContext;
import picocli.CommandLine.Command;

/// Gives a metadata server a vote.
@Command(
    name = "voter",
    header = "Let a metadata server vote that has followed only.",
    description =
        "Changes wait for a majority of those that vote. Another one leads each group when it"
            + " has got its vote.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node voter m4"})
public final class NodeVoter extends NodeVote {
  public NodeVoter(CommandContext shell) {
    super(shell, true);
  }
}
