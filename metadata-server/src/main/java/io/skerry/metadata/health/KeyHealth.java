package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.ActiveMasterKey;
import io.skerry.metadata.security.AvailableMasterKeys;
import java.util.List;
import java.util.Optional;

/// What is wrong with the master keys of metadata servers. They go on with what they have in
/// memory, and notice only when they start again.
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
              "it goes on with the keys in memory; restarts, backups, new namespaces and changes of"
                  + " keys have to wait",
              "see to it before the server is started again"));
    }
    Optional<String> lacks =
        rows.masterKey()
            .map(ActiveMasterKey::name)
            .filter(name -> !held.masters().isEmpty() && !held.masters().contains(name));
    return lacks.map(
        name ->
            new HealthProblem(
                subject,
                "lacks master key " + name + ", which wraps the cluster's secrets",
                "it goes on with the keys in memory, and cannot be started again",
                "copy the master key file of another metadata server there"));
  }
}
