package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.security.AvailableMasterKeys;
import java.util.List;
import java.util.Optional;

/// Reports master key problems on metadata servers. An affected server keeps running on the keys in
/// memory, so the problem would otherwise surface only at its next restart.
final class KeyHealth {
  private final RootGroupSnapshot rows;

  KeyHealth(RootGroupSnapshot rows) {
    this.rows = rows;
  }

  void addProblems(List<HeartbeatTracker.Voter> servers, List<HealthProblem> problems) {
    for (HeartbeatTracker.Voter server : servers) {
      server
          .report()
          .map(HeartbeatTracker.Report::keys)
          .filter(held -> server.up())
          .flatMap(held -> problem(server.name(), held))
          .ifPresent(problems::add);
    }
  }

  private Optional<HealthProblem> problem(String server, AvailableMasterKeys held) {
    String subject = "metadata server " + server;
    if (!held.problem().isEmpty()) {
      return Optional.of(
          new HealthProblem(
              subject,
              "cannot use its master key: " + held.problem(),
              "the server runs on keys cached in memory; restarts, backups, namespace creation and key rotation are blocked",
              "restore access to the master key before restarting the server"));
    }
    Optional<String> lacks =
        rows.masterKey()
            .map(ActiveMasterKey::name)
            .filter(name -> !held.masters().isEmpty() && !held.masters().contains(name));
    return lacks.map(
        name ->
            new HealthProblem(
                subject,
                "missing master key " + name + ", which wraps the cluster's secrets",
                "the server runs on keys cached in memory but cannot be restarted",
                "copy the master key file from another metadata server"));
  }
}
