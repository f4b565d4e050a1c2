package io.skerry.client.internal.namespace;

import com.google.protobuf.ByteString;
import io.skerry.client.SnapshotDiff;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.rpc.DiffSnapshotsReply;
import io.skerry.proto.rpc.DifferenceInfo;
import io.skerry.proto.types.FileType;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;

/// Iterates over a diff and drops what the server repeats while history is being reclaimed. Holds
/// one page and a sparse bitmap of the changed inodes. Not thread-safe.
final class PagedDiff implements SnapshotDiff {
  private final String root;
  private final Pages pages;
  private final Deque<Change> changes = new ArrayDeque<>();
  private final Map<Long, Long> seenInodes = new HashMap<>();
  private DifferenceInfo previous = DifferenceInfo.getDefaultInstance();
  private ByteString cursor = ByteString.EMPTY;
  private boolean incomplete;

  interface Pages {
    DiffSnapshotsReply fetch(ByteString cursor) throws SkerryException;
  }

  /// Fetches the first page.
  PagedDiff(String root, Pages pages) throws SkerryException {
    this.root = root;
    this.pages = pages;
    fetch();
  }

  @Override
  public boolean hasNext() {
    while (changes.isEmpty() && !cursor.isEmpty()) {
      try {
        fetch();
      } catch (SkerryException e) {
        throw new UncheckedIOException(e);
      }
    }
    return !changes.isEmpty();
  }

  @Override
  public Change next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return changes.remove();
  }

  @Override
  public boolean isIncomplete() {
    return incomplete;
  }

  private void fetch() throws SkerryException {
    DiffSnapshotsReply page = pages.fetch(cursor);
    cursor = page.getCursor();
    incomplete |= page.getIncomplete();
    for (DifferenceInfo difference : page.getDifferencesList()) {
      long inode = difference.getIndexInode();
      long generation = difference.getIndexGeneration();
      boolean continued =
          inode == previous.getIndexInode() && generation == previous.getIndexGeneration();
      if (generation == 0 || continued || markSeen(inode)) {
        changes.add(change(difference));
        previous = difference;
      }
    }
  }

  /// Returns false if the inode was already marked.
  private boolean markSeen(long inode) {
    long word = seenInodes.getOrDefault(inode / Long.SIZE, 0L);
    long bit = 1L << (inode % Long.SIZE);
    seenInodes.put(inode / Long.SIZE, word | bit);
    return (word & bit) == 0;
  }

  private Change change(DifferenceInfo difference) {
    Kind kind =
        switch (difference.getKind()) {
          case CREATED -> Kind.CREATED;
          case DELETED -> Kind.DELETED;
          case RENAMED -> Kind.RENAMED;
          default -> Kind.MODIFIED;
        };
    return new Change(
        kind,
        FileType.ofNumber(difference.getTypeValue()),
        root + difference.getPath(),
        kind == Kind.RENAMED ? Optional.of(root + difference.getOldPath()) : Optional.empty(),
        difference.getKind() == DifferenceInfo.Kind.CONTENT);
  }
}
