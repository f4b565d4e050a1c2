package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.history.HistoryView;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Computes the usage of a directory tree in bounded pages, traversing it in preorder by name. Each
/// page reads one consistent snapshot.
///
/// @param cursor relative path of the last entry of the previous page; empty for the first page
/// @param maxEntries maximum number of entries per page
public record SumTree(Caller caller, FileTarget tree, List<Name> cursor, int maxEntries) {
  private static final int PAGE = 256;
  private static final int BLOCK_BYTES = 512;

  /// Maximum number of levels that buffer entries while a subdirectory is traversed. Deeper levels
  /// reread theirs.
  private static final int MAX_PAGES = 32;

  private static final int LIST = Permissions.READ | Permissions.EXECUTE;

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
    StateReader state = HistoryView.of(live);
    Inode top = new PathWalk(state, caller).lookUp(tree);
    if (top.isDirectory()) {
      Permissions.require(state, caller, top, LIST);
    }
    return new Walk(state).from(top);
  }

  /// A directory on the traversal stack.
  private static final class Level {
    final Inode directory;
    final Deque<Dentry> page = new ArrayDeque<>();
    Optional<Name> last;

    Level(Inode directory, Optional<Name> last) {
      this.directory = directory;
      this.last = last;
    }

    Optional<Dentry> next(StateReader state) {
      if (page.isEmpty()) {
        page.addAll(state.scan(Dentry.after(directory.namespace(), directory.id(), last), PAGE));
      }
      Optional<Dentry> next = Optional.ofNullable(page.poll());
      next.ifPresent(entry -> last = Optional.of(entry.name()));
      return next;
    }
  }

  private final class Walk {
    private final StateReader state;
    private final HistoryPermissions permissions;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final List<HardLink> hardLinks = new ArrayList<>();
    private long blocks;
    private long files;
    private long directories;
    private long bytes;
    private long inaccessible;

    private Walk(StateReader state) {
      this.state = state;
      this.permissions = new HistoryPermissions(state, caller);
    }

    private Sum from(Inode top) {
      if (cursor.isEmpty()) {
        count(top);
      } else {
        resume(top);
      }
      for (int entries = 0; !levels.isEmpty(); ) {
        Optional<Dentry> next = levels.getLast().next(state);
        if (next.isEmpty()) {
          levels.removeLast();
          continue;
        }
        count(child(next.get()));
        if (++entries >= maxEntries) {
          break;
        }
      }
      List<Name> reached = levels.stream().flatMap(level -> level.last.stream()).toList();
      return new Sum(files, directories, bytes, blocks, hardLinks, inaccessible, reached);
    }

    /// Rebuilds the stack from the cursor. If a component was deleted, traversal resumes at the
    /// next name.
    private void resume(Inode top) {
      Optional<Inode> current = Optional.of(top);
      for (Name name : cursor) {
        if (current.filter(this::canList).isEmpty()) {
          return;
        }
        Inode directory = current.get();
        descend(new Level(directory, Optional.of(name)));
        current =
            state
                .get(Dentry.key(directory.namespace(), directory.id(), name))
                .map(this::child)
                .filter(Inode::isDirectory);
      }
      current.filter(this::canList).ifPresent(last -> descend(new Level(last, Optional.empty())));
    }

    private void descend(Level level) {
      if (levels.size() >= MAX_PAGES) {
        levels.getLast().page.clear();
      }
      levels.addLast(level);
    }

    private Inode child(Dentry entry) {
      return state.get(entry.childKey()).orElseThrow();
    }

    private boolean canList(Inode directory) {
      return permissions.isAllowed(directory, LIST);
    }

    private void count(Inode inode) {
      long allocated = Math.ceilDiv(inode.size() - inode.extras().holeBytes(), BLOCK_BYTES);
      blocks += allocated;
      if (!inode.isDirectory()) {
        files++;
        bytes += inode.size();
        if (inode.links() > 1) {
          hardLinks.add(new HardLink(inode.id().value(), inode.size(), allocated));
        }
        return;
      }
      directories++;
      if (canList(inode)) {
        descend(new Level(inode, Optional.empty()));
      } else {
        inaccessible++;
      }
    }
  }
}
