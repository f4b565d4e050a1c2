package io.skerry.metadata.health;

import io.skerry.metadata.group.RootRows;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.NodeLedger;
import io.skerry.metadata.model.MasterKeyUse;
import io.skerry.metadata.security.KeysHeld;
import java.util.List;
import java.util.Optional;

/// What is wrong with the master keys of metadata servers. They go on with what they have in
/// memory, and notice only when they start again.
final class KeyHealth {
  private final RootRows rows;

  KeyHealth(RootRows rows) {
    this.rows = rows;
  }

  void addProblems(List<NodeLedger.Voter> servers, List<HealthProblem> problems) {
    for (NodeLedger.Voter server : servers) {
      server
          .report()
          .map(NodeLedger.Report::keys)
          .filter(held -> server.up())
          .flatMap(held -> problem(server.name(), held))
          .ifPresent(problems::add);
    }
  }

  private Optional<HealthProblem> problem(String server, KeysHeld held) {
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
            .map(MasterKeyUse::name)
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
