package io.skerry.cli.path;

import io.skerry.cli.config.FailureReason;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.TreeEntry;
import io.skerry.client.spi.PinnedPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;

/// Traverses a remote tree in pre-order.
///
/// @param command receives errors for directories that cannot be listed
/// @param maxDepth maximum number of levels below the start
public record TreeVisitor(PathCommand command, int maxDepth, Visitor visitor) {
  /// Callback for each entry.
  public interface Visitor {
    void visit(FileStatus status, int depth) throws IOException;

    /// Returns whether to omit an entry and its descendants.
    default boolean skip(FileStatus status) {
      return false;
    }

    /// Called after the descendants of a visited entry, even if they could not be listed.
    default void leave(FileStatus status, int depth) {}
  }

  /// An entry on the traversal stack, with its unvisited children.
  private static final class Level {
    final FileStatus status;
    Iterator<TreeEntry> children = Collections.emptyIterator();

    Level(FileStatus status) {
      this.status = status;
    }
  }

  /// Visits `start` and its descendants without following symbolic links. Listings are prefetched,
  /// so the visitor must not modify the tree.
  public void walk(FileSystem files, FileStatus start) throws IOException {
    Deque<Level> stack = new ArrayDeque<>();
    if (enter(stack, start)) {
      command.runEntry(() ->
          stack.getLast().children =
              files.walk(PinnedPath.of(start), maxDepth, /* withLocations= */ false));
    }
    while (!stack.isEmpty() && command.canPrint()) {
      if (hasNext(stack.getLast())) {
        TreeEntry entry = stack.getLast().children.next();
        if (enter(stack, entry.status())) {
          command.runEntry(() -> stack.getLast().children = entry.entries());
        }
      } else {
        FileStatus finished = stack.removeLast().status;
        visitor.leave(finished, stack.size());
      }
    }
  }

  /// Visits an entry and returns whether to list it.
  private boolean enter(Deque<Level> stack, FileStatus status) throws IOException {
    if (visitor.skip(status)) {
      return false;
    }
    int depth = stack.size();
    command.runEntry(() -> visitor.visit(status, depth));
    stack.addLast(new Level(status));
    return status.isDirectory() && depth < maxDepth;
  }

  private boolean hasNext(Level level) throws IOException {
    try {
      return level.children.hasNext();
    } catch (UncheckedIOException e) {
      command.reportOrRethrow(FailureReason.cause(e));
      return false;
    }
  }
}
