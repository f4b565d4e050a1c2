package io.skerry.metadata.backup;

import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreStatus;
import java.util.Optional;

/// Finds out, on the root group leader, why chunks cannot be uploaded. Thread-safe.
public record UploadObstacles(RootGroupCache rootCache, HeartbeatTracker heartbeats) {
  /// Returns the reason if no worker can write to the store.
  Optional<String> find(int store) {
    if (!rootCache.current().topology().hasLiveWorker()) {
      return Optional.of("no worker is running to upload the data; see skerry node list");
    }
    Optional<String> obstacle = Optional.empty();
    for (var server : heartbeats.stores().byServer().entrySet()) {
      for (StoreStatus status : server.getValue()) {
        if (server.getKey().startsWith(Role.WORKER.label() + '/') && status.store() == store) {
          if (status.problem().isEmpty()) {
            return Optional.empty();
          }
          obstacle = Optional.of(server.getKey() + " cannot write to " + status.problem());
        }
      }
    }
    return obstacle;
  }
}
