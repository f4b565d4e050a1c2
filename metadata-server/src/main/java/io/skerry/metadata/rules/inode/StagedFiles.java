package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.time.Duration;
import java.util.Optional;

/// Rules for the lifetime of staged files (ADR 0033).
public final class StagedFiles {
  /// How long a tagged file can be resumed after its last write.
  public static final Duration RETENTION = Duration.ofHours(24);

  /// A command that has changed this many rows discards no further files.
  public static final int MAX_CHANGED_ROWS = 4_000;

  /// Maximum number of staged files that one command examines.
  public static final int MAX_SCANNED = 1_024;

  private StagedFiles() {}

  /// Returns whether the writer has closed the file or is known to have failed.
  public static boolean isAbandoned(Overlay state, StagedInode row) {
    return (!row.destination().isUnnamed() && hasSessionEnded(state, row))
        || !state.leases().isLeased(row.namespace(), row.inode());
  }

  private static boolean hasSessionEnded(Overlay state, StagedInode row) {
    return state.get(Session.key(row.session())).isEmpty();
  }

  /// Returns whether the file is due for deletion.
  ///
  /// @param cutoffNanos abandoned files last written before this time are no longer resumable
  public static boolean isExpired(Overlay state, StagedInode row, long cutoffNanos) {
    if (row.destination().isUnnamed()) {
      return isAbandoned(state, row);
    }
    if (row.tag().isEmpty() && hasSessionEnded(state, row)) {
      return true;
    }
    return isAbandoned(state, row)
        && (row.superseded()
            || state.get(row.inodeKey()).orElseThrow().times().ctimeNanos() < cutoffNanos);
  }

  /// Deletes a staged file even if it is open.
  public static void discard(Overlay state, StagedInode row, long nowNanos) {
    state.delete(row.key());
    new Inodes(state, nowNanos).discard(state.get(row.inodeKey()).orElseThrow());
  }

  /// Checks that the caller may create a file in the slot, replacing its entry if there is one.
  ///
  /// @return the inode that would be replaced
  public static Optional<Inode> requirePublishable(Overlay state, Caller caller, PathWalk.Slot slot)
      throws RejectedException {
    Permissions.require(state, caller, slot.directory(), Permissions.WRITE | Permissions.EXECUTE);
    Optional<Inode> existing = slot.entry().flatMap(entry -> state.get(entry.childKey()));
    if (existing.isPresent()) {
      Permissions.requireRemovable(state, caller, slot.directory(), existing.get());
      if (existing.get().isDirectory()) {
        throw new RejectedException(ErrorCode.IS_A_DIRECTORY);
      }
    }
    return existing;
  }

  /// Returns the existing file that one of the caller's staged files is meant to replace.
  public static Optional<Inode> replacedBy(StateReader state, Caller caller, Inode file) {
    if (file.links() > 0 || file.parent() == 0) {
      return Optional.empty();
    }
    InodeId directory = new InodeId(file.parent());
    return state
        .scan(StagedInode.of(file.namespace(), directory, caller.uid()), MAX_SCANNED)
        .stream()
        .filter(row -> row.inode().equals(file.id()))
        .findFirst()
        .flatMap(
            row -> state.get(Dentry.key(file.namespace(), directory, row.destination().name())))
        .filter(entry -> entry.type() == FileType.REGULAR)
        .flatMap(entry -> state.get(entry.childKey()));
  }
}
