package io.skerry.metadata.query.diff;

import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// Compares one page of the extents of two files. Equal extents and sizes imply equal data.
///
/// @param offset [Result#nextOffset] of the previous page; 0 for the first
public record CompareExtents(Caller caller, FileTarget first, FileTarget second, long offset) {
  private static final int PAGE = 2_000;

  /// The result for one page.
  ///
  /// @param nextOffset 0 if the comparison is complete
  public record Result(boolean equal, long nextOffset) {}

  public Result execute(StateReader live) throws RejectedException {
    StateReader state = HistoryView.of(live);
    Inode a = readable(state, first);
    Inode b = readable(state, second);
    List<Extent> extents = page(state, a);
    boolean equal =
        a.size() == b.size()
            && extents.equals(
                page(state, b).stream().map(it -> it.movedTo(a, it.offset())).toList());
    return new Result(equal, equal && extents.size() == PAGE ? extents.getLast().end() : 0);
  }

  private Inode readable(StateReader state, FileTarget target) throws RejectedException {
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolveToRead(target));
    Permissions.require(state, caller, file, Permissions.READ);
    return file;
  }

  private List<Extent> page(StateReader state, Inode file) {
    return state.scan(Extent.from(file.namespace(), file.id(), offset), PAGE);
  }
}
