package io.skerry.cli.admin.node;

import picocli.CommandLine.Command;

/// Promotes a learner to a voter.
@Command(
    name = "voter",
    header = "Promote a metadata server from learner to voter.",
    description =
        "Writes wait for a majority of the voters. The promotion causes a leader change in each"
            + " metadata group.",
    footer = {"  skerry --as admin node voter m4"})
public final class NodeVoter extends NodeVote {
  public NodeVoter() {
    super(true);
  }
}
