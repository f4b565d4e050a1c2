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
  private final boolean tree;
  private final Deque<RemoteIterator<TreeEntry>> open = new ArrayDeque<>();
  private Optional<LocatedFileStatus> next = Optional.empty();

  /// @param path a directory, or a file, which is then the only entry
  LocatedListing(ClusterContext cluster, String path, boolean tree) throws IOException {
    this.cluster = cluster;
    this.tree = tree;
    begin(path);
  }

  private void begin(String path) throws IOException {
    try {
      push(
          cluster
              .connection()
              .files()
              .walk(path, tree ? Integer.MAX_VALUE : 1, /* located= */ true));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_A_DIRECTORY) {
        throw HadoopExceptions.of(e);
      }
      show(cluster.names().status(path), Optional.empty());
    }
  }

  private void push(Iterator<TreeEntry> entries) {
    open.push(new Listing<>(entries, entry -> entry));
  }

  @Override
  public boolean hasNext() throws IOException {
    while (next.isEmpty() && !open.isEmpty()) {
      if (open.getFirst().hasNext()) {
        visit(open.getFirst().next());
      } else {
        open.pop();
      }
    }
    return next.isPresent();
  }

  private void visit(TreeEntry entry) throws IOException {
    FileStatus status = entry.status();
    if (!tree || !(status.isDirectory() || status.isSymbolicLink())) {
      show(status, entry.locations().map(BlockLocations::of));
      return;
    }
    try {
      if (status.isDirectory()) {
        push(HadoopExceptions.finding(entry::entries));
      } else {
        begin(status.path());
      }
    } catch (FileNotFoundException e) {
      // Like Hadoop's listFiles, follow links and skip entries that were deleted concurrently.
    }
  }

  private void show(FileStatus status, Optional<BlockLocation[]> listed) throws IOException {
    BlockLocation[] places =
        listed.isPresent() || !status.isRegular() || status.size() == 0
            ? listed.orElseGet(() -> new BlockLocation[0])
            : cluster.locations().of(status.path(), 0, status.size());
    next = Optional.of(new SkerryLocatedFileStatus(cluster.statuses().of(status), places));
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
