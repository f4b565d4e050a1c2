package io.skerry.metadata.query;

import io.skerry.metadata.model.DirectoryQuota;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// The nearest directory with a quota that counts a file or directory.
public record FindQuota(Caller caller, FileTarget target) {
  /// @param name of the directory; empty once it is removed
  /// @param counting whether what was there before the quota is still being counted
  public record Found(DirectoryQuota row, String name, boolean counting) {}

  /// Empty if no directory on the way has one.
  public Optional<Found> answer(StateReader state) throws RejectedException {
    Inode inode = new Lookup(caller, target).answer(state);
    if (inode.extras().quota() == 0) {
      return Optional.empty();
    }
    InodeId directory = new InodeId(inode.extras().quota());
    String name =
        state
            .get(Inode.key(inode.namespace(), directory))
            .map(found -> found.extras().name())
            .orElse("");
    boolean counting =
        QuotaScanWalk.scannedDirectory(state, inode.namespace()) == directory.value();
    return state
        .get(DirectoryQuota.key(inode.namespace(), directory))
        .map(row -> new Found(row, name, counting));
  }
}
