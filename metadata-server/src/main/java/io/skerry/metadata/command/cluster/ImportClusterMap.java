package io.skerry.metadata.command.cluster;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;

/// Imports the root group's cluster map into a data group and creates the root directories of new
/// namespaces. Outcome: the map version.
public record ImportClusterMap(
    long nowNanos,
    int group,
    ClusterIdentity cluster,
    long mapVersion,
    List<Node> nodes,
    List<PlacementGroup> placementGroups,
    List<Namespace> namespaces)
    implements Command {

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    putIfChanged(state, cluster);
    long current = state.mapVersion();
    if (mapVersion >= current) {
      putIfChanged(state, new MapVersion(mapVersion));
      nodes.forEach(node -> putIfChanged(state, node));
      placementGroups.forEach(placementGroup -> putIfChanged(state, placementGroup));
    }
    for (Namespace namespace : namespaces) {
      if (namespace.group() == group && !Namespaces.isDeleted(state, namespace.id())) {
        importNamespace(state, namespace);
      }
    }
    return Outcome.done(Math.max(mapVersion, current));
  }

  private void importNamespace(Overlay state, Namespace namespace) {
    Optional<Namespace> existing = state.get(namespace.key());
    if (existing.filter(row -> row.keyVersion() > namespace.keyVersion()).isPresent()) {
      return; // stale input: files created under a retired key would be lost with that key
    }
    putIfChanged(state, namespace);
    if (existing.isPresent()) {
      Relocations.startIfChanged(state, existing.get(), namespace);
      if (existing.get().keyVersion() != namespace.keyVersion()) {
        // Restart rewrapping, regardless of the progress made for the previous version.
        state.delete(Counter.key(Counter.Kind.KEYS_REWRAPPED, namespace.id()));
      }
      if (namespace.isErased() && !existing.get().isErased()) {
        // All existing file keys are now unusable.
        int next = namespace.keyVersion() + 1;
        state.put(new Counter(Counter.Kind.OLDEST_KEY_VERSION, namespace.id(), next));
      }
      return;
    }
    Relocations.startIfChanged(state, namespace.withPendingChange(0), namespace);
    int id = namespace.id();
    state.put(
        new Inode(
            id,
            InodeId.ROOT,
            FileType.DIRECTORY,
            new Inode.Ownership(
                namespace.uid(),
                namespace.gid(),
                namespace.rootMode(),
                namespace.mode() == 0 ? ModeOrigin.DEFAULT : ModeOrigin.CHOSEN),
            Inode.Times.allAt(nowNanos),
            0,
            2,
            1,
            InodeId.ROOT.value(),
            "",
            0,
            0));
    state.put(new Counter(Counter.Kind.INODE, id, InodeId.ROOT.value()));
    state.put(new Counter(Counter.Kind.INODES_LIVE, id, 1));
    if (cluster.formatLevel() >= FormatLevel.RELEASE_0_2) {
      state.put(new Counter(Counter.Kind.LINKS_BOUND, id, 1));
    }
    skipUsedIds(state, namespace);
  }

  /// Clients address a namespace by name, so the IDs that they hold from a deleted one must mean
  /// nothing in its successor, which may be in another data group.
  private void skipUsedIds(Overlay state, Namespace namespace) {
    raise(state, Counter.Kind.SESSION, 0, (group - 1) * Counter.SESSION_ID_RANGE);
    for (DeletedNamespace earlier : state.scanAll(DeletedNamespace.all())) {
      if (earlier.name().equals(namespace.name())) {
        DeletedNamespace.OBJECT_IDS.forEach(
            kind -> raise(state, kind, namespace.id(), earlier.lastObjectId()));
      }
    }
  }

  private static void raise(Overlay state, Counter.Kind kind, int scope, long minimum) {
    if (state.counter(kind, scope) < minimum) {
      state.put(new Counter(kind, scope, minimum));
    }
  }

  /// Skips unchanged rows, so that a repeated import produces no changes.
  private static void putIfChanged(Overlay state, Row row) {
    if (state.get(row.key()).filter(row::equals).isEmpty()) {
      state.put(row);
    }
  }
}
