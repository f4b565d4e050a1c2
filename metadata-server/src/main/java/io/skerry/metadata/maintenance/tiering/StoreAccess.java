package io.skerry.metadata.maintenance.tiering;

import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// The external stores that workers may use now.
record StoreAccess(List<ExternalStore> stores) {
  /// Returns whether the namespace exists, and the store is usable and may hold its data.
  boolean permits(StateReader state, int namespace, int store) {
    return stores.stream()
        .filter(it -> it.id() == store)
        .anyMatch(it -> state.get(Namespace.key(namespace)).filter(it::mayHold).isPresent());
  }
}
