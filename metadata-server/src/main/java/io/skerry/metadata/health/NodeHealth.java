package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.rekey.CaRotationProgress;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import java.util.List;

/// Finds the problems of storage nodes and workers.
record NodeHealth(LocalGroups groups, HeartbeatTracker heartbeats) {
  /// A node is low on space when less than its capacity divided by this value is free.
  private static final int LOW_SPACE_DIVISOR = 20;

  static HealthNotice describeUnregistered(Token token) {
    return new HealthNotice(
        NoticeCode.SERVER_NEVER_STARTED,
        Subject.server(token.role(), token.name()),
        ("%s %s was issued a certificate but has never sent a heartbeat; start it, or" + " run: %s")
            .formatted(
                token.role().label(),
                token.name(),
                ShellCommand.of("skerry node revoke %s", token.name())));
  }

  void addWorkerProblems(RootGroupSnapshot snapshot, List<HealthProblem> problems) {
    problems.addAll(new ErasureCodingReport(snapshot).problems());
    for (Node node : snapshot.topology().nodes()) {
      if (node.role() == Role.WORKER && !node.up()) {
        problems.add(
            new HealthProblem(
                ProblemCode.WORKER_DOWN,
                Subject.server(Role.WORKER, node.name()),
                "down, last heartbeat %d s ago"
                    .formatted(heartbeats.heartbeatAge(node.id()).toSeconds()),
                "no requests are blocked",
                "start it on its host: "
                    + ShellCommand.of("skerry server worker --config FILE")
                    + rejoinAdvice(snapshot, node)));
      }
    }
  }

  /// The advice is conditional because a new leader does not know what a node last confirmed.
  private String rejoinAdvice(RootGroupSnapshot snapshot, Node node) {
    return new CaRotationProgress(groups.root(), snapshot, heartbeats).mayBeLockedOut(node)
        ? "; if it was down throughout the CA rotation, it must join again with a new token"
        : "";
  }

  void addNodeProblems(
      RootGroupSnapshot snapshot, Node node, RepairReport repair, List<HealthProblem> problems) {
    Subject subject = Subject.storageNode(node.name());
    if (!node.up() && !repair.isReplaced(node)) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_DOWN,
              subject,
              "down, last heartbeat %d s ago"
                  .formatted(heartbeats.heartbeatAge(node.id()).toSeconds()),
              repair.automaticActionFor(node),
              "start the node, or check connectivity to "
                  + node.address()
                  + rejoinAdvice(snapshot, node)));
    }
    repair.drainProblem(node).ifPresent(problems::add);
    Node.Space space = space(heartbeats, node);
    if (node.up() && space.isFull()) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_FULL,
              subject,
              "the disk of %s is full: only reserved space is left (capacity %d MiB)"
                  .formatted(node.name(), mebibytes(space.capacityBytes())),
              "new chunks go to other nodes; reads and deletes continue",
              "delete files, free space on its disk or add storage nodes"));
    } else if (isLowOnSpace(node)) {
      problems.add(
          new HealthProblem(
              ProblemCode.STORAGE_NODE_LOW_ON_SPACE,
              subject,
              "low on space: %d MiB free of %d MiB"
                  .formatted(mebibytes(space.freeBytes()), mebibytes(space.capacityBytes())),
              "the node rejects new chunks once only reserved space is left",
              "delete files or add storage nodes"));
    }
  }

  boolean isLowOnSpace(Node node) {
    Node.Space space = space(heartbeats, node);
    return node.up() && space.freeBytes() < space.capacityBytes() / LOW_SPACE_DIVISOR;
  }

  static Node.Space space(HeartbeatTracker heartbeats, Node node) {
    return heartbeats.space(node.id()).orElse(node.space());
  }

  private static long mebibytes(long bytes) {
    return bytes >> 20;
  }
}
