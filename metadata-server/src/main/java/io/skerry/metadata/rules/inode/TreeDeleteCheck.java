package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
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

/// An incremental permission check for a recursive delete (ADR 0081). The caller must own each
/// non-empty directory or be allowed to remove all its entries. A large tree is checked in several
/// steps on different snapshots, and changes in between are picked up from the change feed.
///
/// @param event sequence number of the last feed event processed
/// @param pending stack of directories still to check, with the top last
public record TreeDeleteCheck(int namespace, InodeId tree, long event, List<Stop> rest) {
  /// Rows read per step. The final step runs inside the command and delays other commands.
  static final int MAX_ROWS = 1_000;

  private static final int ENTRIES_AT_ONCE = 250;
  private static final int BATCHES_AT_ONCE = 16;

  /// A directory to check, and the last entry already checked.
  ///
  /// @param recursive whether to check subdirectories too
  public record Stop(InodeId directory, Optional<Name> behind, boolean deep) {
    static Stop at(InodeId directory) {
      return new Stop(directory, Optional.empty(), /* recursive= */ true);
    }
  }

  public TreeDeleteCheck {
    rest = List.copyOf(rest);
  }

  /// Resumes `previous` if it is for this tree and the feed still covers it; otherwise starts a new
  /// check.
  public static TreeDeleteCheck of(StateReader state, Inode top, Optional<TreeDeleteCheck> begun) {
    int namespace = top.namespace();
    return begun
        .filter(it -> it.namespace == namespace && it.tree.equals(top.id()))
        .filter(it -> it.event >= count(state, Counter.Kind.FEED_TRIMMED, namespace))
        .orElseGet(
            () ->
                new TreeDeleteCheck(
                    namespace,
                    top.id(),
                    count(state, Counter.Kind.FEED, namespace),
                    List.of(Stop.at(top.id()))));
  }

  public boolean finished(StateReader state) {
    return rest.isEmpty() && event >= count(state, Counter.Kind.FEED, namespace);
  }

  /// Adds directories with changes that are not in the feed yet.
  public TreeDeleteCheck with(List<Stop> more) {
    return new TreeDeleteCheck(
        namespace, tree, event, Stream.concat(rest.stream(), more.stream()).distinct().toList());
  }

  /// Advances the check by about {@link #MAX_ROWS} rows.
  ///
  /// @throws RejectedException PERMISSION_DENIED, naming the offending directory
  public TreeDeleteCheck step(StateReader state, Caller caller) throws RejectedException {
    return new Step(state, caller).take();
  }

  private static long count(StateReader state, Counter.Kind kind, int namespace) {
    return state.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }

  private final class Step {
    private final StateReader state;
    private final Caller caller;
    private final Deque<Stop> stops = new ArrayDeque<>(rest);
    private long read = event;
    private int rows;

    Step(StateReader state, Caller caller) {
      this.state = state;
      this.caller = caller;
    }

    TreeDeleteCheck take() throws RejectedException {
      long last = count(state, Counter.Kind.FEED, namespace);
      while (rows < MAX_ROWS && (!stops.isEmpty() || read < last)) {
        rows++;
        if (stops.isEmpty()) {
          for (FeedBatch batch : state.scan(FeedBatch.after(namespace, read), BATCHES_AT_ONCE)) {
            read(batch);
          }
        } else {
          look(stops.removeLast());
        }
      }
      return new TreeDeleteCheck(namespace, tree, read, List.copyOf(stops));
    }

    private void look(Stop stop) throws RejectedException {
      Optional<Inode> directory = opened(stop.directory());
      // A link count of 2 means no subdirectories, so most entries of a tree need not be scanned.
      if (directory.filter(it -> sticky(it) || (stop.deep() && it.links() > 2)).isEmpty()) {
        return;
      }
      RowRange<Dentry> all = Dentry.of(namespace, stop.directory());
      RowRange<Dentry> range =
          stop.behind().map(name -> all.after(key(stop.directory(), name))).orElse(all);
      List<Dentry> page = state.scan(range, ENTRIES_AT_ONCE);
      rows += page.size();
      if (page.size() == ENTRIES_AT_ONCE) {
        stops.addLast(new Stop(stop.directory(), Optional.of(page.getLast().name()), stop.deep()));
      }
      for (Dentry entry : page) {
        requireRemovable(directory.get(), entry);
        if (stop.deep() && entry.type() == FileType.DIRECTORY) {
          stops.addLast(Stop.at(entry.child()));
        }
      }
    }

    /// Checks that the caller may empty the directory, and returns it if it has entries.
    private Optional<Inode> opened(InodeId id) throws RejectedException {
      Optional<Inode> found = inode(id).filter(directory -> directory.children() > 0);
      if (found.isPresent()
          && !Permissions.ownerOrSuperuser(caller, found.get())
          && !Permissions.allow(state, caller, found.get(), Permissions.ALL)) {
        refuse(found.get(), "cannot be emptied");
        return Optional.empty();
      }
      return found;
    }

    private boolean sticky(Inode directory) {
      return !Permissions.ownerOrSuperuser(caller, directory)
          && (directory.ownership().mode() & Permissions.STICKY) != 0;
    }

    private void requireRemovable(Inode directory, Dentry entry) throws RejectedException {
      if (sticky(directory)
          && !Permissions.ownerOrSuperuser(caller, inode(entry.child()).orElseThrow())) {
        refuse(directory, "is sticky and contains another user's files");
      }
    }

    private void read(FeedBatch batch) throws RejectedException {
      for (FeedBatch.Event happened : batch.events()) {
        FeedBatch.Kind kind = happened.kind();
        if (kind == FeedBatch.Kind.REMOVED || kind == FeedBatch.Kind.CONTENT) {
          continue;
        }
        FeedBatch.What what = happened.what();
        boolean inside = inside(batch, happened.place());
        if (inside) {
          lookAgain(batch, happened.place());
        }
        if ((inside || what.inode().equals(tree)) && what.filled()) {
          Stop stop = new Stop(what.inode(), Optional.empty(), kind != FeedBatch.Kind.ATTRIBUTES);
          if (!stops.contains(stop)) {
            stops.addLast(stop);
          }
        }
      }
      rows += batch.events().size();
      read = batch.last();
    }

    /// Rechecks one entry that is new or may have changed owner.
    private void lookAgain(FeedBatch batch, FeedBatch.Place place) throws RejectedException {
      Optional<Inode> directory = opened(batch.directories().get(place.directory()).inode());
      Optional<Dentry> entry =
          directory
              .filter(this::sticky)
              .flatMap(it -> state.get(key(it.id(), new Name(place.name()))));
      if (entry.isPresent()) {
        requireRemovable(directory.get(), entry.get());
      }
    }

    private RowKey<Dentry> key(InodeId directory, Name name) {
      return Dentry.key(namespace, directory, name);
    }

    private boolean inside(FeedBatch batch, FeedBatch.Place place) {
      for (int at = place.directory(); at >= 0; at = batch.directories().get(at).above()) {
        if (batch.directories().get(at).inode().equals(tree)) {
          return true;
        }
      }
      return false;
    }

    /// Fails the check, unless the directory has since left the tree.
    private void refuse(Inode directory, String reason) throws RejectedException {
      Deque<String> names = new ArrayDeque<>();
      for (Inode at = directory; !at.id().equals(tree); ) {
        boolean named = !at.id().equals(InodeId.ROOT) && at.links() > 0;
        Optional<Inode> above = named ? inode(new InodeId(at.parent())) : Optional.empty();
        if (above.isEmpty()) {
          return;
        }
        names.addFirst(at.extras().name());
        at = above.get();
      }
      String which = names.isEmpty() ? "the directory" : "subdirectory " + String.join("/", names);
      throw new RejectedException(
          ErrorCode.PERMISSION_DENIED,
          "Permission denied: %s %s; nothing was removed".formatted(which, reason));
    }

    private Optional<Inode> inode(InodeId id) {
      return state.get(Inode.key(namespace, id));
    }
  }
}
