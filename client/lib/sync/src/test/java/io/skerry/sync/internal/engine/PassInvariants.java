package io.skerry.sync.internal.engine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.MemoryTree.Node;
import io.skerry.sync.internal.plan.ConflictName;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Modes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Compares the two trees of a client before and after a pass during which nobody else changed
/// them. The pass may have failed or crashed at any point.
final class PassInvariants {
  private final SimulatedClient client;
  private final MemoryTree cluster;

  private final Map<String, Entries> base = new HashMap<>();

  /// The paths of interrupted steps, whose base the pass may have to discard.
  private final Set<String> interrupted = new HashSet<>();

  private final int earlierNotices;
  private final View localBefore;
  private final View remoteBefore;

  /// A tree, and the paths that hold each unique line.
  private record View(Map<String, Node> nodes, Map<String, List<String>> lines) {
    static View of(MemoryTree tree) {
      View view = new View(tree.subtree(""), new HashMap<>());
      view.nodes.forEach((path, node) ->
          SimulatedUser.lines(node)
              .forEach(
                  line -> view.lines.computeIfAbsent(line, key -> new ArrayList<>()).add(path)));
      return view;
    }

    List<String> paths(String line) {
      return lines.getOrDefault(line, List.of());
    }

    Node node(String path) {
      return nodes.getOrDefault(path, Node.ABSENT);
    }

    /// Returns 4 if others may read a file, plus 040 if the group may.
    int readers(String path) {
      int readers = node(path).entry().attributes().mode() & 044;
      for (String at = TreePath.parent(path); !at.isEmpty(); at = TreePath.parent(at)) {
        readers &= node(at).entry().attributes().mode() << 2;
      }
      return readers;
    }

    int readersOfLine(String line) {
      return paths(line).stream().mapToInt(this::readers).reduce(0, (a, b) -> a | b);
    }

    @Override
    public String toString() {
      return nodes.keySet().stream()
          .map(path ->
              "%s@%d:%o%s"
                  .formatted(
                      path,
                      node(path).entry().id(),
                      node(path).entry().attributes().mode(),
                      SimulatedUser.lines(node(path)).toList()))
          .toList()
          .toString();
    }

    boolean hasAcl(String path) {
      return node(path).entry().isFile() && node(path).entry().attributes().hasAcl();
    }
  }

  PassInvariants(SimulatedClient client, MemoryTree cluster) {
    this.client = client;
    this.cluster = cluster;
    localBefore = View.of(client.disk);
    remoteBefore = View.of(cluster);
    earlierNotices = client.notices.size();
    try {
      client.state.intents().forEach(intent -> interrupted.add(intent.path()));
      for (View view : List.of(localBefore, remoteBefore)) {
        for (String path : view.nodes.keySet()) {
          base.put(path, client.state.base(path));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Entry base(String path, Side side) {
    return base.getOrDefault(path, Entries.ABSENT).on(side);
  }

  /// Returns whether the pass began with ignore rules on the device, which it may have removed.
  boolean hadIgnoreFile() {
    return localBefore.nodes.keySet().stream().anyMatch(path -> path.startsWith(".skerryignore"));
  }

  /// Adds the lines that are in several files of one tree, which therefore prove no move.
  void collectDuplicates(Set<String> duplicates) {
    for (View view : List.of(localBefore, remoteBefore)) {
      view.lines.keySet().stream().filter(it -> view.paths(it).size() > 1).forEach(duplicates::add);
    }
  }

  /// No half-applied change: content that both sides had does not leave only one of them.
  ///
  /// @param synchronizes whether the client can be expected to notice content at a path
  /// @param reported the paths that had a problem before the pass
  void checkNothingHalfApplied(
      Set<String> duplicates, Predicate<String> synchronizes, Set<String> reported) {
    Map<Side, View> before = Map.of(Side.LOCAL, localBefore, Side.REMOTE, remoteBefore);
    Map<Side, View> after = Map.of(Side.LOCAL, View.of(client.disk), Side.REMOTE, View.of(cluster));
    for (Side side : Side.values()) {
      View source = requireNonNull(before.get(side.other()));
      requireNonNull(before.get(side))
          .lines
          .forEach((line, paths) -> {
            List<String> left = requireNonNull(after.get(side.other())).paths(line);
            if (!left.isEmpty()
                && !duplicates.contains(line)
                && requireNonNull(after.get(side)).paths(line).isEmpty()) {
              assertFalse(
                  synchronizes.test(left.get(0))
                      && isMove(source, side.other(), paths.get(0), left.get(0))
                      && !isEditInPlace(source, side.other(), paths.get(0), left.get(0), reported),
                  () -> "half-applied change: " + line + " is left on one side only, in " + left);
            }
          });
    }
  }

  /// Edits in place are not moves, and neither are two existing files that both get new inodes.
  private boolean isMove(View source, Side side, String from, String to) {
    Entry old = base(from, side);
    Entry successor = source.node(from).entry();
    if (old.sameContent(base(to, side))) {
      return false; // The destination is unchanged, so a deletion on the other side applies to it.
    }
    return successor.isAbsent()
        || successor.isDirectory()
        || (successor.id() != old.id()
            && (source.node(to).entry().id() == old.id() || base(to, side).isAbsent()));
  }

  /// Returns whether the cluster shows another client's move only as edits of existing files: the
  /// origin's inode is still elsewhere, or the destination has different content and its old inode.
  /// A destination with an earlier problem counts too: only its lines could show the move, and a
  /// file that stays unreadable does not hold deletions.
  private boolean isEditInPlace(
      View source, Side side, String from, String to, Set<String> reported) {
    long origin = base(from, side).id();
    long destination = source.node(to).entry().id();
    return side == Side.REMOTE
        && destination != origin
        && (source.nodes.values().stream().anyMatch(it -> it.entry().id() == origin)
            || ((destination == base(to, side).id() || reported.contains(to))
                && !source.node(to).content().equals(localBefore.node(from).content())));
  }

  /// Content gets no readers that it had on neither side, unless the user was warned. Files with an
  /// ACL are left to [#checkNoAclLost].
  ///
  /// @param concurrent whether a user may have opened a directory while another added to it
  void checkNoModeWidened(boolean concurrent) {
    View local = View.of(client.disk);
    View remote = View.of(cluster);
    Predicate<String> opened =
        path ->
            concurrent
                && (wasOpened(localBefore, local, path) || wasOpened(remoteBefore, remote, path));
    checkNoModeWidened(local, opened);
    checkNoModeWidened(remote, opened);
  }

  private void checkNoModeWidened(View after, Predicate<String> opened) {
    after.lines.forEach((line, paths) -> {
      int allowed = localBefore.readersOfLine(line) | remoteBefore.readersOfLine(line);
      for (String path : paths) {
        assertTrue(
            (after.readers(path) & ~allowed) == 0
                || after.hasAcl(path)
                || client.wasWarned(path)
                || opened.test(TreePath.parent(path)),
            () -> "permissions widened: " + line + " in " + path);
      }
    });
  }

  private static boolean wasOpened(View before, View after, String directory) {
    Entry now = after.node(directory).entry();
    Entry old =
        before.nodes.values().stream()
            .map(Node::entry)
            .filter(it -> it.id() == now.id())
            .findFirst()
            .orElse(Entry.ABSENT);
    return !directory.isEmpty()
        && ((old.isDirectory() && Modes.restricts(now.attributes().mode(), old.attributes().mode()))
            || wasOpened(before, after, TreePath.parent(directory)));
  }

  /// Returns whether the client has synchronized a file with an ACL under its present name. Only
  /// the base connects a moved local file with that ACL, so it must still be valid.
  private boolean hasKnownAcl(String path) {
    return remoteBefore.hasAcl(path)
        && !interrupted.contains(path)
        && client.notices.stream().skip(earlierNotices).noneMatch(it -> it.contains(SyncPair.UNION))
        && base(path, Side.REMOTE).id() == remoteBefore.node(path).entry().id();
  }

  /// Returns whether the client has a line from a different file, and has yet to see that another
  /// user moved the line to `path`.
  private boolean hasOtherOrigin(String line, String path) {
    List<Long> holders =
        localBefore.paths(line).stream().map(it -> localBefore.node(it).entry().id()).toList();
    return base(path, Side.REMOTE).stamp() != remoteBefore.node(path).entry().stamp()
        && !holders.contains(base(path, Side.LOCAL).id())
        && !holders.isEmpty();
  }

  private boolean wasMovedTo(String path) {
    long id = localBefore.node(path).entry().id();
    return id != 0 && base.values().stream().anyMatch(it -> it.local().id() == id);
  }

  /// A file that derives from one with an ACL has it too, or is closed to others.

  void checkNoAclLost(Set<String> duplicates) {
    View after = View.of(cluster);
    after.lines.forEach((line, paths) -> {
      List<String> earlier = remoteBefore.paths(line);
      for (String path : paths) {
        boolean derived =
            earlier.isEmpty()
                ? ConflictName.original(path)
                    .filter(it -> remoteBefore.hasAcl(it) && after.hasAcl(it))
                    .filter(key ->
                        remoteBefore.node(path).entry().isAbsent()
                            && base(path, Side.REMOTE).isAbsent()
                            && !wasMovedTo(path))
                    .isPresent()
                : !duplicates.contains(line)
                    && earlier.stream()
                        .allMatch(it -> hasKnownAcl(it) && !hasOtherOrigin(line, it));
        assertTrue(
            !derived
                || after.hasAcl(path)
                || (after.readers(path) & 4) == 0
                || client.wasWarned(path),
            () -> "permissions widened: " + line + " in " + path + " has lost its ACL");
      }
    });
  }

  @Override
  public String toString() {
    return "local before: %s%nremote before: %s%nlocal after: %s%nremote after: %s"
        .formatted(localBefore, remoteBefore, View.of(client.disk), View.of(cluster));
  }
}
