package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;

/// Looks up and updates namespaces in the root group.
public final class Namespaces {
  private Namespaces() {}

  public static Namespace requireByName(StateReader state, String name) throws RejectedException {
    for (Namespace namespace : state.scan(Namespace.all(), Integer.MAX_VALUE)) {
      if (namespace.name().equals(name)) {
        return namespace;
      }
    }
    throw new RejectedException(ErrorCode.NOT_FOUND, "No such namespace: " + name);
  }

  /// Stores the namespace and triggers its import by the data group. The outcome holds its ID.
  public static Outcome update(Overlay state, Namespace changed) {
    state.put(changed);
    MapVersions.bump(state);
    return Outcome.done((long) changed.id());
  }
}
