package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Finds out who owns the entries of a tree, and whether it has hard links. A large tree is read in
/// steps on different snapshots, and what arrives meanwhile is picked up from the change feed.
///
/// @param event sequence number of the last feed event processed
/// @param pending the directories still to read, with the next one last
/// @param history whether the owners include those of the file versions in the tree
public record TreeSurvey(
    int namespace,
    InodeId tree,
    long event,
    List<Position> pending,
    Set<Integer> owners,
    boolean hardLinks,
    boolean history) {
  /// Rows read per step. The final step runs inside a command and delays other commands.
  public static final int MAX_ROWS = 2_000;

  private static final int ENTRY_PAGE = 250;
  private static final int FEED_PAGE = 16;

  /// What remains to be read of a directory.
  public sealed interface Position {}

  /// @param after the last entry that was read
  private record Entries(InodeId directory, Optional<Name> after) implements Position {}

  private record Versions(RowRange<RestorePointIndex> remaining) implements Position {}

  private record Subdirectories(RowRange<DeletedDentry> remaining) implements Position {}

  /// Continues surveys outside the commit loop.
  public interface Source {
    /// For callers whose trees are small.
    Source NONE = new Source() {};

    /// Hands over the survey of a tree, if one has recently reached its end.
    default Optional<TreeSurvey> take(RowKey<Inode> tree) {
      return Optional.empty();
    }

    /// Continues a survey, unless one of its tree is running.
    default void resume(TreeSurvey survey) {}

    /// Hands a finished survey back, for a retry of the same request.
    default void keep(TreeSurvey survey) {}
  }

  /// Returns the finished survey of a file or tree.
  ///
  /// @throws RejectedException RETRY while a large tree is being read
  public static TreeSurvey of(StateReader state, Caller caller, Inode root)
      throws RejectedException {
    return finish(
        state, caller, root, /* history= */ false, caller.grants().surveys().take(root.key()));
  }

  /// Returns the owners in a live or deleted tree. A request may ask about several trees.
  ///
  /// @throws RejectedException RETRY while a large tree is being read
  static Set<Integer> owners(StateReader state, Caller caller, Inode root, boolean history)
      throws RejectedException {
    Source background = caller.grants().surveys();
    Optional<TreeSurvey> large = background.take(root.key());
    TreeSurvey survey = finish(state, caller, root, history, large);
    large.ifPresent(_ -> background.keep(survey));
    return survey.owners();
  }

  private static TreeSurvey finish(
      StateReader state, Caller caller, Inode root, boolean history, Optional<TreeSurvey> earlier)
      throws RejectedException {
    int namespace = root.namespace();
    TreeSurvey start =
        new TreeSurvey(
            namespace,
            root.id(),
            state.counter(Counter.Kind.FEED, namespace),
            root.children() > 0 || history
                ? List.of(new Entries(root.id(), Optional.empty()))
                : List.of(),
            new TreeSet<>(List.of(root.ownership().uid())),
            !root.isDirectory() && root.links() > 1,
            history);
    TreeSurvey survey = earlier.filter(it -> it.history == history).orElse(start).step(state);
    if (!survey.isFinished(state)) {
      caller.grants().surveys().resume(survey);
      throw new RejectedException(
          ErrorCode.RETRY, "the owners of the files in the tree are still being checked");
    }
    return survey;
  }

  public boolean isFinished(StateReader state) {
    return pending.isEmpty() && event >= state.counter(Counter.Kind.FEED, namespace);
  }

  /// Advances the survey by about [#MAX_ROWS] rows.
  public TreeSurvey step(StateReader state) {
    return new Step(state).run();
  }

  private final class Step {
    private final StateReader state;
    private final Deque<Position> stack = new ArrayDeque<>(pending);
    private final Set<Integer> found = new TreeSet<>(owners);
    private boolean linked = hardLinks;
    private long position = event;
    private int rows;

    Step(StateReader state) {
      this.state = state;
    }

    TreeSurvey run() {
      long last = state.counter(Counter.Kind.FEED, namespace);
      if (position < state.counter(Counter.Kind.FEED_TRIMMED, namespace)) {
        stack.addLast(new Entries(tree, Optional.empty()));
        position = last;
      }
      while (rows++ < MAX_ROWS && (!stack.isEmpty() || position < last)) {
        if (stack.isEmpty()) {
          state.scan(FeedBatch.after(namespace, position), FEED_PAGE).forEach(this::replay);
        } else {
          switch (stack.removeLast()) {
            case Entries it -> read(it);
            case Versions it -> read(it);
            case Subdirectories it -> read(it);
          }
        }
      }
      return new TreeSurvey(namespace, tree, position, List.copyOf(stack), found, linked, history);
    }

    private void read(Versions at) {
      List<RestorePointIndex> page = state.scan(at.remaining(), ENTRY_PAGE);
      if (page.size() == ENTRY_PAGE) {
        stack.addLast(new Versions(at.remaining().after(page.getLast().key())));
      }
      for (RestorePointIndex entry : page) {
        rows++;
        FileVersion version = (FileVersion) state.get(entry.target()).orElseThrow();
        found.add(RestorePointLookup.inodeOf(state, version).ownership().uid());
      }
    }

    private void read(Subdirectories at) {
      List<DeletedDentry> page = state.scan(at.remaining(), ENTRY_PAGE);
      if (page.size() == ENTRY_PAGE) {
        stack.addLast(new Subdirectories(at.remaining().after(page.getLast().key())));
      }
      page.forEach(entry -> stack.addLast(new Entries(entry.child(), Optional.empty())));
    }

    private void read(Entries at) {
      if (history && at.after().isEmpty()) {
        stack.addLast(new Versions(RestorePointIndex.versions(namespace, at.directory())));
        stack.addLast(new Subdirectories(DeletedDentry.of(namespace, at.directory().value())));
      }
      List<Dentry> page =
          state.scan(Dentry.after(namespace, at.directory(), at.after()), ENTRY_PAGE);
      if (page.size() == ENTRY_PAGE) {
        stack.addLast(new Entries(at.directory(), Optional.of(page.getLast().name())));
      }
      page.forEach(entry -> add(entry.child(), /* descend= */ true));
    }

    private void add(InodeId id, boolean descend) {
      rows++;
      Inode inode = state.get(Inode.key(namespace, id)).orElse(null);
      if (inode != null) {
        found.add(inode.ownership().uid());
        linked |= !inode.isDirectory() && inode.links() > 1;
        if (descend && (inode.children() > 0 || (history && inode.isDirectory()))) {
          stack.addLast(new Entries(id, Optional.empty()));
        }
      }
    }

    private void replay(FeedBatch batch) {
      for (FeedBatch.Event change : batch.events()) {
        FeedBatch.Kind kind = change.kind();
        if (kind != FeedBatch.Kind.REMOVED
            && kind != FeedBatch.Kind.CONTENT
            && (batch.isBelow(change.location(), tree) || batch.isBelow(change.from(), tree))) {
          add(change.subject().inode(), kind != FeedBatch.Kind.ATTRIBUTES);
        }
      }
      rows += batch.events().size();
      position = batch.last();
    }
  }
}
