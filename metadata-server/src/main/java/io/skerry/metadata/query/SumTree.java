package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Computes the usage of a directory tree in bounded pages, traversing it in preorder by name. Each
/// page reads one consistent snapshot.
///
/// @param cursor relative path of the last entry of the previous page; empty for the first page
/// @param maxEntries maximum number of entries per page
public record SumTree(Caller caller, FileTarget tree, List<Name> cursor, int maxEntries) {
  private static final int BLOCK_BYTES = 512;

  /// The totals of one page.
  ///
  /// @param files non-directories, counted once per link
  /// @param bytes total file size
  /// @param blocks total size without holes, each file rounded up to 512-byte blocks
  /// @param hardLinks the counted entries whose file has several names
  /// @param inaccessible directories that the caller may not list
  /// @param cursor where the next page resumes; empty after the last page
  public record Sum(
      long files,
      long directories,
      long bytes,
      long blocks,
      List<HardLink> hardLinks,
      long inaccessible,
      List<Name> cursor) {}

  /// The contribution of one name of a hard-linked file to a [Sum].
  public record HardLink(long inode, long bytes, long blocks) {}

  public SumTree {
    cursor = List.copyOf(cursor);
  }

  public Sum execute(StateReader live) throws RejectedException {
    TreeTraversal traversal = new TreeTraversal(HistoryView.of(live), caller, tree, cursor);
    Totals totals = new Totals();
    if (cursor.isEmpty()) {
      traversal.start().ifPresent(totals::count);
    }
    for (int entries = 0; entries < maxEntries; entries++) {
      Optional<Inode> entry = traversal.next();
      if (entry.isEmpty()) {
        break;
      }
      totals.count(entry.get());
    }
    return new Sum(
        totals.files,
        totals.directories,
        totals.bytes,
        totals.blocks,
        totals.hardLinks,
        traversal.inaccessible(),
        traversal.cursor());
  }

  private static final class Totals {
    private final List<HardLink> hardLinks = new ArrayList<>();
    private long blocks;
    private long files;
    private long directories;
    private long bytes;

    void count(Inode inode) {
      long allocated = Math.ceilDiv(inode.size() - inode.extras().holeBytes(), BLOCK_BYTES);
      blocks += allocated;
      if (inode.isDirectory()) {
        directories++;
        return;
      }
      files++;
      bytes += inode.size();
      if (inode.links() > 1) {
        hardLinks.add(new HardLink(inode.id().value(), inode.size(), allocated));
      }
    }
  }
}
