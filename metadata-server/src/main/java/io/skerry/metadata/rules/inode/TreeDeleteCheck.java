package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// An incremental permission check for a recursive delete (ADR 0007). The caller must own each
/// non-empty directory or be allowed to remove all its entries. A large tree is checked in several
/// steps on different snapshots, and changes in between are picked up from the change feed.
///
/// @param event sequence number of the last feed event processed
/// @param pending stack of directories still to check, with the top last
public record TreeDeleteCheck(
    int namespace, InodeId tree, long event, List<DirectoryCursor> pending) {
  /// Rows read per step. The final step runs inside the command and delays other commands.
  static final int MAX_ROWS = 1_000;

  private static final int ENTRY_PAGE = 250;
  private static final int FEED_PAGE = 16;

  /// A directory to check, and the last entry already checked.
  ///
  /// @param recursive whether to check subdirectories too
  public record DirectoryCursor(InodeId directory, Optional<Name> after, boolean recursive) {
    static DirectoryCursor at(InodeId directory) {
      return new DirectoryCursor(directory, Optional.empty(), /* recursive= */ true);
    }
  }

  public TreeDeleteCheck {
    pending = List.copyOf(pending);
  }

  /// Resumes `previous` if it is for this tree and the feed still covers it; otherwise starts a new
  /// check.
  public static TreeDeleteCheck of(
      StateReader state, Inode top, Optional<TreeDeleteCheck> previous) {
    int namespace = top.namespace();
    return previous
        .filter(it -> it.namespace == namespace && it.tree.equals(top.id()))
        .filter(it -> it.event >= state.counter(Counter.Kind.FEED_TRIMMED, namespace))
        .orElseGet(() ->
            new TreeDeleteCheck(
                namespace,
                top.id(),
                state.counter(Counter.Kind.FEED, namespace),
                List.of(DirectoryCursor.at(top.id()))));
  }

  public boolean isFinished(StateReader state) {
    return pending.isEmpty() && event >= state.counter(Counter.Kind.FEED, namespace);
  }

  /// Adds directories with changes that are not in the feed yet.
  public TreeDeleteCheck withPending(List<DirectoryCursor> more) {
    return new TreeDeleteCheck(
        namespace, tree, event, Stream.concat(pending.stream(), more.stream()).distinct().toList());
  }

  /// Advances the check by about {@link #MAX_ROWS} rows.
  ///
  /// @throws RejectedException PERMISSION_DENIED, naming the offending directory
  public TreeDeleteCheck step(StateReader state, Caller caller) throws RejectedException {
    return new Step(state, caller).run();
  }

  private final class Step {
    private final StateReader state;
    private final Caller caller;
    private final Deque<DirectoryCursor> stack = new ArrayDeque<>(pending);
    private long feedPosition = event;
    private int rows;

    Step(StateReader state, Caller caller) {
      this.state = state;
      this.caller = caller;
    }

    TreeDeleteCheck run() throws RejectedException {
      long last = state.counter(Counter.Kind.FEED, namespace);
      while (rows < MAX_ROWS && (!stack.isEmpty() || feedPosition < last)) {
        rows++;
        if (stack.isEmpty()) {
          for (FeedBatch batch : state.scan(FeedBatch.after(namespace, feedPosition), FEED_PAGE)) {
            replay(batch);
          }
        } else {
          checkDirectory(stack.removeLast());
        }
      }
      return new TreeDeleteCheck(namespace, tree, feedPosition, List.copyOf(stack));
    }

    private void checkDirectory(DirectoryCursor cursor) throws RejectedException {
      Optional<Inode> directory = requireEmptiable(cursor.directory());
      // A link count of 2 means no subdirectories, so most entries of a tree need not be scanned.
      if (directory
          .filter(it -> isRestrictedBySticky(it) || (cursor.recursive() && it.links() > 2))
          .isEmpty()) {
        return;
      }
      RowRange<Dentry> range = Dentry.after(namespace, cursor.directory(), cursor.after());
      List<Dentry> page = state.scan(range, ENTRY_PAGE);
      rows += page.size();
      if (page.size() == ENTRY_PAGE) {
        stack.addLast(
            new DirectoryCursor(
                cursor.directory(), Optional.of(page.getLast().name()), cursor.recursive()));
      }
      for (Dentry entry : page) {
        requireRemovable(directory.get(), entry);
        if (cursor.recursive() && entry.type() == FileType.DIRECTORY) {
          stack.addLast(DirectoryCursor.at(entry.child()));
        }
      }
    }

    /// Checks that the caller may empty the directory, and returns it if it has entries.
    private Optional<Inode> requireEmptiable(InodeId id) throws RejectedException {
      Optional<Inode> found = inode(id).filter(directory -> directory.children() > 0);
      if (found.isPresent()
          && !Permissions.isOwnerOrSuperuser(caller, found.get())
          && !Permissions.isAllowed(state, caller, found.get(), Permissions.ALL)) {
        rejectIfInTree(found.get(), "cannot be emptied");
        return Optional.empty();
      }
      return found;
    }

    private boolean isRestrictedBySticky(Inode directory) {
      return !Permissions.isOwnerOrSuperuser(caller, directory)
          && (directory.ownership().mode() & Permissions.STICKY) != 0;
    }

    private void requireRemovable(Inode directory, Dentry entry) throws RejectedException {
      if (isRestrictedBySticky(directory)
          && !Permissions.isOwnerOrSuperuser(caller, inode(entry.child()).orElseThrow())) {
        rejectIfInTree(directory, "is sticky and contains another user's files");
      }
    }

    private void replay(FeedBatch batch) throws RejectedException {
      for (FeedBatch.Event change : batch.events()) {
        FeedBatch.Kind kind = change.kind();
        if (kind == FeedBatch.Kind.REMOVED || kind == FeedBatch.Kind.CONTENT) {
          continue;
        }
        FeedBatch.Subject subject = change.subject();
        boolean inside = batch.isBelow(change.location(), tree);
        if (inside) {
          recheck(batch, change.location());
        }
        if ((inside || subject.inode().equals(tree)) && subject.hasChildren()) {
          DirectoryCursor cursor =
              new DirectoryCursor(
                  subject.inode(), Optional.empty(), kind != FeedBatch.Kind.ATTRIBUTES);
          if (!stack.contains(cursor)) {
            stack.addLast(cursor);
          }
        }
      }
      rows += batch.events().size();
      feedPosition = batch.last();
    }

    /// Rechecks one entry that is new or may have changed owner.
    private void recheck(FeedBatch batch, FeedBatch.Location location) throws RejectedException {
      Optional<Inode> directory =
          requireEmptiable(batch.directories().get(location.directory()).inode());
      Optional<Dentry> entry =
          directory
              .filter(this::isRestrictedBySticky)
              .flatMap(it -> state.get(Dentry.key(namespace, it.id(), new Name(location.name()))));
      if (entry.isPresent()) {
        requireRemovable(directory.get(), entry.get());
      }
    }

    /// Fails the check, unless the directory has since left the tree.
    private void rejectIfInTree(Inode directory, String reason) throws RejectedException {
      Deque<String> names = new ArrayDeque<>();
      for (Inode current = directory; !current.id().equals(tree); ) {
        boolean linked = !current.id().equals(InodeId.ROOT) && current.links() > 0;
        Optional<Inode> parent = linked ? inode(new InodeId(current.parent())) : Optional.empty();
        if (parent.isEmpty()) {
          return;
        }
        names.addFirst(current.extras().name());
        current = parent.get();
      }
      String description =
          names.isEmpty() ? "the directory" : "subdirectory " + String.join("/", names);
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED, "%s %s; nothing was removed".formatted(description, reason));
    }

    private Optional<Inode> inode(InodeId id) {
      return state.get(Inode.key(namespace, id));
    }
  }
}
