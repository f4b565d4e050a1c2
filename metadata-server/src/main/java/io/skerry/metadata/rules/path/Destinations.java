package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// The scope of a caller and the entries that are shared with it, read from the index in pages of
/// growing size. An entry may occur more than once. Not thread-safe.
public final class Destinations implements Iterator<InodeId> {
  private static final int MAX_PAGE = 1_024;

  private final StateReader state;
  private final Deque<InodeId> page = new ArrayDeque<>();
  private final Deque<RowRange<ShareIndex>> ranges = new ArrayDeque<>();
  private int limit = 4;

  public Destinations(StateReader state, Caller caller, int namespace) {
    this.state = state;
    if (caller.grants().scope() != 0) {
      page.add(new InodeId(caller.grants().scope()));
    }
    caller.grants().legacy().forEach(it -> page.add(it.directory()));
    for (Share.Grantee grantee : caller.grantees()) {
      if (caller.grants().hasShares()
          && state.get(ShareIndex.total(namespace, grantee)).isPresent()) {
        ranges.add(ShareIndex.of(namespace, ShareIndex.Kind.of(grantee), grantee.id()));
      }
    }
  }

  @Override
  public boolean hasNext() {
    while (page.isEmpty() && !ranges.isEmpty()) {
      RowRange<ShareIndex> range = ranges.remove();
      List<ShareIndex> rows = state.scan(range, limit);
      rows.forEach(it -> page.add(new InodeId(it.inode())));
      if (rows.size() == limit) {
        ranges.push(range.after(rows.getLast().key()));
        limit = Math.min(4 * limit, MAX_PAGE);
      }
    }
    return !page.isEmpty();
  }

  @Override
  public InodeId next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return page.remove();
  }
}
