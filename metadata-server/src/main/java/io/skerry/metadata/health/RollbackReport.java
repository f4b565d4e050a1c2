package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.RollbackMonitor;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.model.rollback.RevocationEntry;
import io.skerry.metadata.model.rollback.Rollback;
import io.skerry.metadata.raft.rollback.PeerHistories;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.rollback.RevocationRecorder;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;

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
              (row.lost().isEmpty()
                      ? "no witness knows of a lost revocation; "
                      : "repeat the revocations that are listed; ")
                  + "if changes were lost, review file permissions; then run: skerry"
                  + " rollback acknowledge"));
    }
    row.lost().forEach(it -> problems.add(lostRevocation(remedy(it, snapshot, groups))));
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
        ProblemCode.REVOCATION_LOST, Subject.CLUSTER, "a rollback undid a revocation", "", remedy);
  }

  /// Returns the command to repeat, with the present path if it concerns a shared directory.
  private static String remedy(
      RevocationEntry entry, RootGroupSnapshot snapshot, LocalGroups groups) {
    for (Namespace namespace : snapshot.namespaces()) {
      for (Share share : namespace.roles().shares()) {
        String placeholder = RevocationRecorder.pathPlaceholder(namespace, share);
        if (entry.setting().startsWith(placeholder)) {
          return groups
              .group(namespace.group())
              .flatMap(it ->
                  it.readApplied(view ->
                      Ancestry.of(view, namespace.id(), share.directory(), Share.MAX_DEPTH)))
              .map(it ->
                  entry
                      .remedy()
                      .replace(placeholder, ShellCommand.of("%s", it.path(namespace)).toString()))
              .orElse(entry.remedy());
        }
      }
    }
    return entry.remedy();
  }
}
