package io.skerry.metadata.command.policy;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.VoterLiveness;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import java.util.List;

/// Raises the replica count of the namespaces with `auto-replicas` to what the running storage
/// nodes can hold (ADR 0073). Those with the fewest replicas change together, so that their
/// placement groups only gain members. Never lowers a count.
///
/// @param dataBytes the size of one replica of all data on the storage nodes
public record GrowReplicas(long dataBytes) implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    List<Namespace> all = state.scanAll(Namespace.all());
    int target = target(state.scanAll(Node.all()));
    int fewest = fewestReplicas(all);
    if (fewest >= target) {
      return Outcome.done();
    }
    List<String> names =
        all.stream()
            .filter(it -> it.autoReplicas() && it.policy().replicas() == fewest)
            .map(Namespace::name)
            .toList();
    NamespaceSettings changes =
        NamespaceSettings.of(NamespaceSetting.REPLICAS, target)
            .with(NamespaceSetting.AUTO_REPLICAS, true);
    return new UpdateNamespace(
            Caller.SERVICE, names, changes, new VoterLiveness(List.of(), List.of()))
        .execute(state);
  }

  /// Returns whether the command would change anything.
  public boolean isDue(List<Namespace> namespaces, List<Node> nodes) {
    return fewestReplicas(namespaces) < target(nodes);
  }

  private static int fewestReplicas(List<Namespace> namespaces) {
    return namespaces.stream()
        .filter(Namespace::autoReplicas)
        .mapToInt(it -> it.policy().replicas())
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /// A node holds at most one replica. One that is too small for it would fill up and stop writes.
  private int target(List<Node> nodes) {
    long replica = Math.max(1, dataBytes);
    long room =
        nodes.stream()
            .filter(it -> it.acceptsData() && it.up())
            .mapToLong(it -> Math.min(it.space().capacityBytes(), replica))
            .sum();
    return (int) Math.min(room / replica, NamespaceSetting.REPLICAS.defaultValue());
  }
}
