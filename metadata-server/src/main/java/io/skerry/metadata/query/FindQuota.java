package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.quota.QuotaScanWalk;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Finds the nearest directory quota that applies to an inode.
public record FindQuota(Caller caller, FileTarget target) {
  /// @param name the quota directory's name; empty if it was deleted
  /// @param scanning whether the initial quota scan is still running
  public record Result(DirectoryQuota row, String name, boolean scanning) {}

  /// Returns empty if no directory quota applies.
  public Optional<Result> execute(StateReader state) throws RejectedException {
    Inode inode = new Lookup(caller, target).execute(state);
    if (inode.extras().quota() == 0) {
      return Optional.empty();
    }
    InodeId directory = new InodeId(inode.extras().quota());
    String name =
        state
            .get(Inode.key(inode.namespace(), directory))
            .map(found -> found.extras().name())
            .orElse("");
    boolean scanning =
        QuotaScanWalk.scannedDirectory(state, inode.namespace()) == directory.value();
    return state
        .get(DirectoryQuota.key(inode.namespace(), directory))
        .map(row -> new Result(row, name, scanning));
  }
}
