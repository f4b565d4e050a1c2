package io.skerry.metadata.command.batch;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.inode.StagedFiles;
import io.skerry.metadata.rules.quota.DirectoryUsage;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.Optional;

/// Deletes an abandoned or superseded staged file to free quota for another command.
record StagedFileEviction(long nowNanos, StagedInode victim) implements Command {
  /// Selects a file that counts toward the quota that rejected a command.
  ///
  /// @param rejected the rejected command's changes
  /// @param before the state before the command
  static Optional<StagedFileEviction> select(Overlay rejected, Overlay before) {
    Optional<Inode> latest = NamespaceUsage.latestInode(rejected);
    if (latest.isEmpty()) {
      return Optional.empty();
    }
    boolean directoryQuota = !DirectoryUsage.exceeded(rejected, before).isEmpty();
    return before.scan(StagedInode.of(latest.get().namespace()), StagedFiles.MAX_SCANNED).stream()
        .filter(row -> !rejected.keys().contains(row.inodeKey()))
        .map(row -> rejected.get(row.key()).orElse(row)) // the command may supersede it
        .filter(row -> row.superseded() || StagedFiles.isAbandoned(before, row))
        .filter(row ->
            !directoryQuota
                || DirectoryUsage.isChargedToExceeded(
                    before.get(row.inodeKey()).orElseThrow(), rejected, before))
        .findFirst()
        .map(row -> new StagedFileEviction(latest.get().times().ctimeNanos(), row));
  }

  @Override
  public Outcome execute(Overlay state) {
    StagedFiles.discard(state, victim, nowNanos);
    return Outcome.done();
  }
}
