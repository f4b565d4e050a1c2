package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.RollbackMonitor;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.raft.rollback.PeerHistories;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Health problems after a rollback (ADR 0055).
public final class RollbackReport {
  private RollbackReport() {}

  static List<HealthProblem> problems(RootGroupSnapshot snapshot, LocalGroups groups) {
    List<HealthProblem> problems = new ArrayList<>();
    Rollback row = snapshot.rollback();
    if (row.pausesGarbageCollection()) {
      problems.add(
          new HealthProblem(
              ProblemCode.METADATA_ROLLED_BACK,
              Subject.CLUSTER,
              "metadata was started from an older copy: " + String.join("; ", row.evidence()),
              "garbage collection is paused",
              "if changes were lost, review file permissions; then run: skerry rollback"
                  + " acknowledge"));
    }
    row.lost().stream()
        .map(RevocationEntry::remedy)
        .distinct()
        .forEach(it -> problems.add(lostRevocation(it)));
    if (row.needsReview()) {
      problems.add(
          new HealthProblem(
              ProblemCode.ACCOUNTS_UNREVIEWED,
              Subject.CLUSTER,
              "withdrawn access may be back: "
                  + row.gaps().stream()
                      .map(LogGap::reason)
                      .distinct()
                      .collect(Collectors.joining("; ")),
              "only administrators have access",
              "run: skerry user review"));
    }
    groups.all().stream()
        .flatMap(replica -> replica.rollbackFindings().stream())
        .filter(PeerHistories.Finding::diverged)
        .map(it -> RollbackMonitor.serverName(snapshot, it))
        .distinct()
        .map(name ->
            new HealthProblem(
                ProblemCode.METADATA_DIVERGED,
                Subject.metadataServer(name),
                "has another history than the other servers, and may have changes that"
                    + " they lost",
                "it takes no part in replication or elections",
                "stop it, move the group-N directories in its data directory aside, and"
                    + " restart it"))
        .forEach(problems::add);
    return problems;
  }

  /// Hides a lost revocation from a caller who could exploit it or may not see the names in it.
  public static HealthProblem forOrdinaryUser(HealthProblem problem) {
    return problem.code() == ProblemCode.REVOCATION_LOST
        ? lostRevocation("an administrator sees it with: skerry health")
        : problem;
  }

  private static HealthProblem lostRevocation(String remedy) {
    return new HealthProblem(
        ProblemCode.REVOCATION_LOST,
        Subject.CLUSTER,
        "a restore or a rollback undid a change",
        "",
        remedy);
  }
}
