package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import java.util.List;
import java.util.Optional;

/// Reports master key problems on metadata servers. An affected server keeps running on the keys in
/// memory, so the problem would otherwise surface only at its next restart.
final class KeyHealth {
  private final RootGroupSnapshot snapshot;

  KeyHealth(RootGroupSnapshot snapshot) {
    this.snapshot = snapshot;
  }

  void addProblems(List<HeartbeatTracker.Voter> servers, List<HealthProblem> problems) {
    for (HeartbeatTracker.Voter server : servers) {
      server
          .report()
          .map(HeartbeatTracker.Report::keys)
          .filter(available -> server.up())
          .flatMap(available -> problem(server.name(), available))
          .ifPresent(problems::add);
    }
  }

  private Optional<HealthProblem> problem(String server, AvailableMasterKeys available) {
    Subject subject = Subject.metadataServer(server);
    if (!available.problem().isEmpty()) {
      return Optional.of(
          new HealthProblem(
              ProblemCode.MASTER_KEY_UNUSABLE,
              subject,
              "cannot use its master key: " + available.problem(),
              "the server runs on keys cached in memory; restarts, backups, namespace creation and"
                  + " key rotation are blocked",
              "restore access to the master key before restarting the server"));
    }
    Optional<String> missingKey =
        snapshot
            .keys()
            .masterKey()
            .map(ActiveMasterKey::name)
            .filter(
                name -> !available.keyNames().isEmpty() && !available.keyNames().contains(name));
    return missingKey.map(name ->
        new HealthProblem(
            ProblemCode.MASTER_KEY_MISSING,
            subject,
            "missing master key " + name + ", which wraps the cluster's secrets",
            "the server runs on keys cached in memory but cannot be restarted",
            "copy the master key file from another metadata server"));
  }
}
