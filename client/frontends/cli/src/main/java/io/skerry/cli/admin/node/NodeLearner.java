package io.skerry.cli.admin.node;

import picocli.CommandLine.Command;

/// Demotes a metadata server to a learner.
@Command(
    name = "learner",
    header = "Demote a metadata server to a learner (non-voting replica).",
    description =
        "A learner replicates all metadata and serves local clients that accept stale reads. Writes"
            + " do not wait for it, which suits sites with high-latency links. Fails if too few"
            + " voters would remain. To add a new server as a learner, use skerry join --learner.",
    footer = {"  skerry --as admin node learner m4"})
public final class NodeLearner extends NodeVote {
  public NodeLearner() {
    super(false);
  }
}
