package io.skerry.cli.admin.node;

import io.skerry.cli.shell.CommandContext;
import picocli.CommandLine.Command;

/// Takes a metadata server's vote.
@Command(
    name = "learner",
    header = "Let a metadata server follow without a vote.",
    description =
        "It has all names and answers clients at its site that allow answers of some age, and no"
            + " change waits for it: for sites behind long lines. Refused if too few would be left"
            + " to vote. A new server joins like this with: skerry join --learner",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node learner m4"})
public final class NodeLearner extends NodeVote {
  public NodeLearner(CommandContext shell) {
    super(shell, false);
  }
}
