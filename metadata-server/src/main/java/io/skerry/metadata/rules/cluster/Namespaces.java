package io.skerry.metadata.rules.cluster;

import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import java.util.List;

/// Looks up and updates namespaces.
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

  public static boolean isDeleted(StateReader state, int id) {
    return state.get(DeletedNamespace.key(id)).isPresent();
  }

  /// Returns whether a mirror link brings the namespace's files. Only its data group knows.
  public static boolean isReplica(StateReader state, int id) {
    return state.mirrors(id).stream().anyMatch(it -> it.config().isReceiving());
  }

  /// Fails with READ_ONLY if a mirror link would overwrite a change of the namespace's roles,
  /// shares, settings or quotas. Only its data group knows.
  public static void requireOwnPolicy(StateReader state, int id) throws RejectedException {
    for (Mirror link : state.mirrors(id)) {
      if (link.role() == MirrorConfig.Role.REPLICA) {
        throw new RejectedException(
            ErrorCode.READ_ONLY,
            ("the namespace is the replica of mirror %s; change its roles, shares, quotas and"
                    + " settings at the primary, %s")
                .formatted(link.name(), link.config().peer().describe()));
      } else if (!link.role().isWritable()) {
        throw RejectedException.readOnly(link);
      }
    }
  }

  /// Fails with STALE if the namespace was deleted, even if its rows are not purged yet.
  public static void requireNotDeleted(StateReader state, int id) throws RejectedException {
    if (isDeleted(state, id)) {
      throw new RejectedException(ErrorCode.STALE, "the namespace was deleted");
    }
  }

  /// Returns a data group's deleted namespaces that still have rows.
  public static List<Namespace> beingPurged(StateReader state) {
    return state.scanAll(Namespace.all()).stream().filter(it -> isDeleted(state, it.id())).toList();
  }

  /// Stores the namespace and triggers its import by the data group. The outcome holds its ID.
  public static Outcome update(Overlay state, Namespace changed) {
    state.put(changed);
    MapVersions.bump(state);
    return Outcome.done((long) changed.id());
  }
}
