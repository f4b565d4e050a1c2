package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;

/// Looks up and updates namespaces in the root group.
public final class Namespaces {
  private Namespaces() {}

  public static Namespace requireByName(StateReader state, String name) throws RejectedException {
    for (Namespace namespace : state.scanAll(Namespace.all())) {
      if (namespace.name().equals(name)) {
        return namespace;
      }
    }
    throw notFound("No such namespace: " + name);
  }

  /// Stores the namespace and triggers its import by the data group. The outcome holds its ID.
  public static Outcome update(Overlay state, Namespace changed) {
    state.put(changed);
    MapVersions.bump(state);
    return Outcome.done((long) changed.id());
  }
}
