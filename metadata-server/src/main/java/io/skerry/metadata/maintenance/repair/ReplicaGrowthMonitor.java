package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.command.policy.GrowReplicas;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.chunk.TierTotal;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Submits [GrowReplicas] when storage nodes have joined. Acts only on the root group's leader.
public record ReplicaGrowthMonitor(LocalGroups groups, RootGroupCache rootCache) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaGrowthMonitor.class);

  public void step() throws InterruptedException, ExecutionException, TimeoutException {
    RootGroupSnapshot rows = rootCache.current();
    if (!groups.root().isLeader()
        || !new GrowReplicas(0).isDue(rows.namespaces(), rows.topology().nodes())) {
      return;
    }
    var growth = new GrowReplicas(dataBytes());
    if (growth.isDue(rows.namespaces(), rows.topology().nodes())) {
      ServiceCommands.submit(groups.root(), growth);
      LOG.info("raised the replica count of namespaces with auto-replicas");
    }
  }

  private long dataBytes() {
    return groups.data().stream()
        .flatMap(replica -> replica.readApplied(view -> view.scanAll(TierTotal.all())).stream())
        .filter(it -> it.tier().local())
        .mapToLong(TierTotal::bytes)
        .sum();
  }
}
