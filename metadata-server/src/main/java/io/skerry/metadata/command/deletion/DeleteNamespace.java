package io.skerry.metadata.command.deletion;

import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HistoryPolicy;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.VersionPolicy;
import java.util.List;
import java.util.Optional;

/// The commit point of a deletion. It runs in the namespace's data group, so no file, snapshot lock
/// or mirror link can appear between the checks and the deletion. Idempotent.
///
/// @param recursive whether the namespace may have contents
public record DeleteNamespace(long nowNanos, Caller caller, int namespace, boolean recursive)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Permissions.requireSuperuser(caller);
    if (Namespaces.isDeleted(state, namespace)) {
      return Outcome.done();
    }
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.RETRY);
    NamespaceInventory inventory = NamespaceInventory.of(state, namespace);
    if (!inventory.obstacles().isEmpty()) {
      throw notPermitted("Cannot delete /" + row.name() + ": " + inventory.obstacles().getFirst());
    }
    if (!recursive && !inventory.isEmpty()) {
      throw new RejectedException(
          ErrorCode.DIRECTORY_NOT_EMPTY,
          "/" + row.name() + " has files, snapshots, versions or trash; delete it recursively");
    }
    state.dependOnAllFiles(namespace);
    long lastObjectId =
        DeletedNamespace.OBJECT_IDS.stream()
            .mapToLong(kind -> state.counter(kind, namespace))
            .max()
            .orElseThrow();
    state.put(new DeletedNamespace(namespace, row.name(), lastObjectId));
    detach(state, row, nowNanos);
    return Outcome.done();
  }

  /// Hands the contents to garbage collection. Erases the key, which stops worker tasks, and
  /// disables the policies that would retain or create anything.
  static void detach(Overlay state, Namespace row, long nowNanos) {
    int id = row.id();
    state.put(
        row.withKey(new byte[0], row.keyVersion())
            .withHistory(HistoryPolicy.NONE)
            .withVersions(VersionPolicy.DISABLED)
            .withAsyncSites(List.of())
            .withErasureRule(Optional.empty()));
    state.put(new Counter(Counter.Kind.OLDEST_KEY_VERSION, id, row.keyVersion() + 1L));
    state.delete(Counter.key(Counter.Kind.TRANSCODE_REMAINING, id));
    RestorePointLookup.snapshots(state, id)
        .reversed()
        .forEach(it -> RestorePoints.delete(state, it));
    state.delete(
        Counter.key(Counter.Kind.OBJECT_VERSION, id)); // ends versioning in all directories
    new Inodes(state, nowNanos).detach(state.get(Inode.key(id, InodeId.ROOT)).orElseThrow());
  }
}
