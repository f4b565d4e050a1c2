package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;

/// Lists a namespace's snapshots, oldest first, for its owners and those who can list its root.
public record ListSnapshots(Caller caller, int namespace) {
  public List<Snapshot> execute(StateReader state) throws RejectedException {
    Namespace row = state.require(Namespace.key(namespace), ErrorCode.STALE);
    if (!Permissions.hasRole(caller, row, NamespaceRole.OWNER)) {
      Inode root = state.require(Inode.key(namespace, InodeId.ROOT), ErrorCode.STALE);
      Permissions.require(state, caller, root, Permissions.READ | Permissions.EXECUTE);
    }
    return RestorePointLookup.snapshots(state, namespace).reversed();
  }
}
