package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Deletes a bounded number of rows of detached inodes that are no longer open. Outcome: 1 if more
/// may remain, otherwise 0.
///
/// @param start where to resume, which avoids scanning the tombstones of earlier steps
public record PurgeStep(long nowNanos, int maxRows, Start start) implements Command {
  private static final int MIN_ROWS = 16;
  private static final int PAGE = 64;

  /// Maximum number of open inodes skipped per step. The submitter skips further ones through
  /// `start`.
  private static final int MAX_SKIPPED = 64;

  /// Estimated rows changed per extent: the extent and its chunk, garbage, missing-replica and key
  /// rows.
  private static final int ROWS_PER_EXTENT = 4;

  /// Minimum rows changed per directory entry: the dentry and its inode.
  private static final int ROWS_PER_ENTRY = 2;

  /// A resume hint. Anything before it is left for a later step.
  ///
  /// @param sequence sequence number of the first detached inode
  /// @param entry if that inode is a directory, the first name to process
  public record Start(long sequence, Optional<Name> entry) {
    public static final Start BEGINNING = new Start(0, Optional.empty());
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    int budget = Math.max(maxRows, MIN_ROWS);
    int skipped = 0;
    RowRange<DetachedInode> remaining = DetachedInode.from(start.sequence());
    while (true) {
      List<DetachedInode> page = state.scan(remaining, PAGE);
      if (page.isEmpty()) {
        return Outcome.done(0L);
      }
      for (DetachedInode detached : page) {
        if (state.size() >= budget || skipped > MAX_SKIPPED) {
          return Outcome.done(1L);
        }
        if (state.leases().isLeased(detached.namespace(), detached.inode())) {
          skipped++;
        } else if (!purge(state, detached, budget - state.size())) {
          return Outcome.done(1L);
        }
        remaining = remaining.after(detached.key());
      }
    }
  }

  /// Purges part of one inode, and deletes the inode once nothing is left.
  ///
  /// @return whether it is fully purged
  private boolean purge(Overlay state, DetachedInode detached, int budget) {
    Optional<Inode> inode = state.get(Inode.key(detached.namespace(), detached.inode()));
    boolean done = inode.isEmpty() || purge(state, detached, inode.get(), budget);
    if (done) {
      inode.ifPresent(new Inodes(state, nowNanos)::delete);
      state.delete(detached.key());
    }
    return done;
  }

  private boolean purge(Overlay state, DetachedInode detached, Inode inode, int budget) {
    return switch (inode.type()) {
      case REGULAR ->
          new FileContent(state, new Inodes(state, nowNanos).releaseKey(inode), nowNanos)
              .purge(Math.max(1, budget / ROWS_PER_EXTENT));
      case DIRECTORY -> purgeEntries(state, inode, entryRange(detached, inode), budget);
      case SYMBOLIC_LINK, FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE -> true;
    };
  }

  private RowRange<Dentry> entryRange(DetachedInode detached, Inode directory) {
    return start
        .entry()
        .filter(name -> detached.sequence() == start.sequence())
        .map(name -> Dentry.from(directory.namespace(), directory.id(), name))
        .orElseGet(() -> Dentry.of(directory.namespace(), directory.id()));
  }

  /// Unlinks a directory's entries. Non-empty subdirectories and large files are detached and
  /// purged separately.
  private boolean purgeEntries(Overlay state, Inode directory, RowRange<Dentry> from, int budget) {
    int limit = Math.max(1, budget / ROWS_PER_ENTRY);
    int rows = state.size();
    PathWalk walk = new PathWalk(state, Caller.SERVICE);
    Dentries entries = new Dentries(state, nowNanos);
    Inodes inodes = new Inodes(state, nowNanos);
    VersionRecorder versions = new VersionRecorder(state, directory.namespace(), nowNanos);
    long left = directory.children();
    List<Dentry> names = state.scan(from, limit);
    state.prefetch(names.stream().map(Dentry::key).toList());
    state.prefetch(names.stream().map(Dentry::childKey).toList());
    for (Dentry entry : names) {
      if (state.size() - rows >= budget || versions.isExhausted()) {
        return false;
      }
      Inode child = walk.inode(entry);
      versions.beforePurge(entry, child);
      entries.remove(entry, child);
      inodes.unlink(child);
      left--;
    }
    return left == 0;
  }
}
