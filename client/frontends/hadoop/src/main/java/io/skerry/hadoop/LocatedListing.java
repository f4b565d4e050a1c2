package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import io.skerry.client.TreeEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.RemoteIterator;

/// Lists the entries of a directory, or the files of a tree, with the block locations that jobs use
/// to plan input splits.
final class LocatedListing implements RemoteIterator<LocatedFileStatus> {
  private final ClusterContext cluster;
  private final boolean recursive;
  private final Deque<RemoteIterator<TreeEntry>> stack = new ArrayDeque<>();
  private Optional<LocatedFileStatus> next = Optional.empty();

  /// @param path a directory, or a file, which is then the only entry
  LocatedListing(ClusterContext cluster, String path, boolean recursive) throws IOException {
    this.cluster = cluster;
    this.recursive = recursive;
    startWalk(path);
  }

  private void startWalk(String path) throws IOException {
    try {
      push(
          cluster.files().walk(path, recursive ? Integer.MAX_VALUE : 1, /* withLocations= */ true));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_A_DIRECTORY) {
        throw HadoopExceptions.of(e);
      }
      emit(cluster.directories().status(path), Optional.empty());
    }
  }

  private void push(Iterator<TreeEntry> entries) {
    stack.push(new Listing<>(entries, entry -> entry));
  }

  @Override
  public boolean hasNext() throws IOException {
    while (next.isEmpty() && !stack.isEmpty()) {
      if (stack.getFirst().hasNext()) {
        visit(stack.getFirst().next());
      } else {
        stack.pop();
      }
    }
    return next.isPresent();
  }

  /// Hadoop lists whatever has replaced a directory in the meantime.
  private void enter(TreeEntry directory) throws IOException {
    try {
      push(directory.entries());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) {
        throw HadoopExceptions.of(e);
      }
      startWalk(directory.status().path());
    }
  }

  private void visit(TreeEntry entry) throws IOException {
    FileStatus status = entry.status();
    if (!recursive || !(status.isDirectory() || status.isSymbolicLink())) {
      emit(status, entry.locations().map(BlockLocations::of));
      return;
    }
    try {
      if (status.isDirectory()) {
        enter(entry);
      } else {
        startWalk(status.path());
      }
    } catch (FileNotFoundException e) {
      // Like Hadoop's listFiles, follow links and skip entries that were deleted concurrently.
    }
  }

  private void emit(FileStatus status, Optional<BlockLocation[]> listedLocations)
      throws IOException {
    BlockLocation[] locations =
        listedLocations.isPresent() || !status.isRegular() || status.size() == 0
            ? listedLocations.orElseGet(() -> new BlockLocation[0])
            : cluster.locations().of(status.path(), 0, status.size());
    next = Optional.of(new SkerryLocatedFileStatus(cluster.statuses().of(status), locations));
  }

  @Override
  public LocatedFileStatus next() throws IOException {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LocatedFileStatus status = next.orElseThrow();
    next = Optional.empty();
    return status;
  }
}
