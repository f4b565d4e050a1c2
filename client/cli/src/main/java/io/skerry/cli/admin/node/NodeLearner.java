package io.skerry.cli.admin.node;

import io.skerry.cli.shell.CommandContext;
import picocli.CommandLine.Command;

/// Demotes a metadata server to a learner.
@Command(
    name = "learner",
    header = "Demote a metadata server to a learner (non-voting replica).",
    description =
        "A learner replicates all metadata and serves local clients that accept stale reads. Writes"
            + " do not wait for it, which suits sites with high-latency links. Fails if too few"
            + " voters would remain. To add a new server as a learner, use skerry join --learner.",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry --as admin node learner m4"})
public final class NodeLearner extends NodeVote {
  public NodeLearner(CommandContext context) {
    super(context, false);
  }
}
