package io.skerry.metadata.command.delegation;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.UsedInodes;
import io.skerry.metadata.model.session.WriteDelegation;
import io.skerry.metadata.model.session.WriteDelegations;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.WriteDelegationId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;

/// Maintains the rows of write delegations.
public final class WriteDelegationRules {
  private WriteDelegationRules() {}

  /// Returns a delegation, or fails with LOCK_LOST if it has ended.
  static WriteDelegation require(StateReader state, WriteDelegationId id) throws RejectedException {
    return id.find(state)
        .orElseThrow(
            () -> new RejectedException(ErrorCode.LOCK_LOST, "the write delegation was revoked"));
  }

  static void put(Overlay state, int namespace, WriteDelegation delegation) {
    List<WriteDelegation> held = others(state, namespace, delegation.id());
    held.add(delegation);
    state.put(new WriteDelegations(namespace, held));
  }

  static void delete(Overlay state, int namespace, long id) {
    state.scanAll(UsedInodes.of(namespace, id)).forEach(row -> state.delete(row.key()));
    List<WriteDelegation> held = others(state, namespace, id);
    if (held.isEmpty()) {
      state.delete(WriteDelegations.key(namespace));
    } else {
      state.put(new WriteDelegations(namespace, held));
    }
  }

  private static List<WriteDelegation> others(StateReader state, int namespace, long id) {
    List<WriteDelegation> held = new ArrayList<>(state.writeDelegations(namespace));
    held.removeIf(it -> it.id() == id);
    return held;
  }

  /// Deletes a session's delegations. Returns false if it stopped because `maxRows` have changed.
  public static boolean deleteAllOf(Overlay state, long session, int maxRows) {
    for (WriteDelegations row : state.scanAll(WriteDelegations.all())) {
      for (WriteDelegation delegation : row.held()) {
        if (delegation.session() == session) {
          delete(state, row.namespace(), delegation.id());
          if (state.size() >= maxRows) {
            return false;
          }
        }
      }
    }
    return true;
  }

  /// Records the directories that a command's new entries have placed above covered inodes.
  public static void trackAncestors(Overlay state, List<Dentry> added) {
    for (Dentry entry : added) {
      for (WriteDelegation delegation : state.writeDelegations(entry.namespace())) {
        if (delegation.dependsOn(entry.child().value())
            && !delegation.dependsOn(entry.parent().value())) {
          put(state, entry.namespace(), withAncestors(state, delegation, entry));
        }
      }
    }
  }

  private static WriteDelegation withAncestors(
      StateReader state, WriteDelegation delegation, Dentry entry) {
    WriteDelegation result = delegation;
    long directory = entry.parent().value();
    while (directory != 0 && !result.dependsOn(directory)) {
      result = result.plusAncestor(directory);
      directory =
          state
              .get(Inode.key(entry.namespace(), new InodeId(directory)))
              .map(Inode::parent)
              .orElse(0L);
    }
    return result;
  }
}
