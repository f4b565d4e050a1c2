package io.skerry.metadata.health;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Warns of the namespaces that rely on one replica, with one warning for each cause.
record SingleReplicaReport(List<Namespace> namespaces) {
  private static final int MAX_NAMED = 5;

  List<HealthNotice> warnings() {
    List<HealthNotice> warnings = new ArrayList<>();
    Map<Boolean, List<Namespace>> byGrowth =
        namespaces.stream()
            .filter(it -> it.policy().replicas() == 1)
            .collect(Collectors.partitioningBy(Namespace::autoReplicas));
    List<Namespace> growing = byGrowth.getOrDefault(true, List.of());
    if (!growing.isEmpty()) {
      String text =
          (growing.size() == 1 ? "has" : "have")
              + " one replica; add storage nodes with room for another";
      warnings.add(notice(NoticeCode.SINGLE_DATA_REPLICA, growing, text));
    }
    List<Namespace> stored = byGrowth.getOrDefault(false, List.of());
    if (!stored.isEmpty()) {
      boolean anySite = stored.stream().allMatch(it -> it.policy().sites().isUnconstrained());
      String text =
          "%s one replica; add nodes, then run: %s"
              .formatted(
                  stored.size() == 1 ? "has" : "have",
                  ShellCommand.of(
                      "skerry namespace set %s %s",
                      stored.size() == 1 ? stored.getFirst().name() : "NAME",
                      anySite ? "replicas=3" : "sites=SITE=N,..."));
      warnings.add(notice(NoticeCode.SINGLE_DATA_REPLICA, stored, text));
    }
    List<Namespace> written =
        namespaces.stream()
            .filter(it -> it.policy().replicas() > 1 && it.policy().minReplicas() == 1)
            .filter(it -> it.policy().minSites() == 1)
            .toList();
    if (!written.isEmpty()) {
      String verb = written.size() == 1 ? "acknowledges" : "acknowledge";
      warnings.add(
          notice(NoticeCode.SINGLE_REPLICA_WRITES, written, verb + " writes after one replica"));
    }
    return warnings;
  }

  private static HealthNotice notice(NoticeCode code, List<Namespace> affected, String text) {
    List<String> names = affected.stream().map(Namespace::name).toList();
    int named = Math.min(names.size(), MAX_NAMED);
    return new HealthNotice(
        code,
        Subject.CLUSTER,
        names.stream().map(Subject::namespace).toList(),
        (names.size() == 1 ? "namespace " : "namespaces ")
            + String.join(", ", names.subList(0, named))
            + (named < names.size() ? " and " + (names.size() - named) + " more " : " ")
            + text);
  }
}
