package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.ALREADY_EXISTS;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.NOT_FOUND;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/// The trash in the reference model, ordered by deletion.
final class ModelTrash {
  boolean enabled;

  private final TreeMap<Long, Item> entries = new TreeMap<>();
  private final ModelWalk paths;
  private long lastId;

  /// A deleted node, with its original location and the user that deleted it.
  static final class Item {
    final ModelNode node;
    final ModelNode parent;
    final Name name;
    final int uid;
    final long removedNanos;

    /// Whether an ancestor has been moved or had its permissions changed since the deletion.
    boolean accessChanged;

    private Item(ModelWalk.Location location, int uid, long removedNanos) {
      this.node = location.node().orElseThrow();
      this.parent = location.directory();
      this.name = location.name();
      this.uid = uid;
      this.removedNanos = removedNanos;
    }
  }

  ModelTrash(ModelWalk paths) {
    this.paths = paths;
  }

  /// Handles the removal of a link and checks whether the real command created a trash entry.
  void onUnlink(Caller caller, long nowNanos, ModelWalk.Location location, Outcome outcome) {
    ModelNode node = location.node().orElseThrow();
    long entryId = ModelTree.requireSuccess(outcome).ids().get(1);
    if (node.deletedTreeLinks == 0) {
      assertEquals(enabled && node.parents.isEmpty() ? lastId + 1 : 0, entryId, "trash entry ID");
    }
    if (entryId == 0) {
      return;
    }
    assertEquals(++lastId, entryId);
    // This was the last link, so any links in deleted trees have been purged.
    node.deletedTreeLinks = 0;
    node.awaitingPurge = true;
    Item entry = new Item(location, caller.uid(), nowNanos);
    node.trashEntry = Optional.of(entry);
    entries.put(entryId, entry);
  }

  /// Records that a directory was moved or had its permissions changed.
  void onAccessChanged(ModelNode directory) {
    for (Item entry : entries.values()) {
      entry.accessChanged =
          entry.accessChanged
              || ancestors(entry.parent)
                  .filter(ancestors -> ancestors.contains(directory))
                  .isPresent();
    }
  }

  /// Returns the directory and its ancestors, including trashed ones, or empty if one of them was
  /// permanently deleted.
  private Optional<List<ModelNode>> ancestors(ModelNode directory) {
    List<ModelNode> ancestors = new ArrayList<>();
    for (ModelNode node = directory; ; ) {
      ancestors.add(node);
      if (node.id == 1) {
        return Optional.of(ancestors);
      }
      Optional<ModelNode> next = node.trashEntry.map(entry -> entry.parent).or(node::parent);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      node = next.get();
    }
  }

  private boolean canAccess(Caller caller, Item entry) {
    if (caller.superuser()) {
      return true;
    }
    ModelNode parent = entry.parent;
    boolean owns = ModelRules.owns(caller, entry.node) || ModelRules.owns(caller, parent);
    return (entry.uid == caller.uid() || !entry.accessChanged)
        && ModelRules.isAllowed(caller, parent, 3)
        && ((parent.mode & 01000) == 0 || owns)
        && ancestors(parent)
            .filter(ancestors ->
                ancestors.stream().skip(1).allMatch(n -> ModelRules.isAllowed(caller, n, 1)))
            .isPresent();
  }

  void restore(RestoreTrash c, Outcome outcome) {
    Item entry =
        entry(c.number())
            .filter(it -> canAccess(c.caller(), it))
            .orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
    ModelNode node = entry.node;
    boolean parentExists =
        ancestors(entry.parent)
            .filter(ancestors -> ancestors.stream().allMatch(n -> n.trashEntry.isEmpty()))
            .isPresent();
    ModelRules.check(c.target().isPresent() || parentExists, NOT_FOUND);
    ModelWalk.Location location =
        c.target().isPresent()
            ? paths.locate(c.caller(), c.target().get(), ALREADY_EXISTS)
            : new ModelWalk.Location(
                entry.parent,
                entry.name,
                Optional.ofNullable(entry.parent.children.get(entry.name)));
    ModelRules.check(location.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.isAllowed(c.caller(), location.directory(), 3), PERMISSION_DENIED);
    boolean moves = node.isDirectory() && location.directory() != entry.parent;
    ModelRules.check(!moves || ModelRules.isAllowed(c.caller(), node, 2), PERMISSION_DENIED);
    // The model has no successors, which can restrict only entries with another owner's files.
    ModelRules.check(
        ModelRules.ownsTree(c.caller(), node)
            || !(outcome instanceof Outcome.Rejected it && it.code() == PERMISSION_DENIED),
        PERMISSION_DENIED);
    ModelQuotas.requireReassignable(node, location.directory().quota, outcome);
    remove(c.number());
    ModelTree.addLink(location, node);
    node.children.values().forEach(child -> markRestored(node, child));
    if (moves) {
      onAccessChanged(node); // after linking, because the former parent may be gone
    }
  }

  /// Marks a child of a deleted directory, and its descendants, as deleted.
  static void markDeleted(ModelNode directory, ModelNode node) {
    if (node.isDirectory()) {
      node.awaitingPurge = true;
      node.children.values().forEach(child -> markDeleted(node, child));
    } else {
      node.parents.remove(directory);
      node.deletedTreeLinks++;
      node.awaitingPurge = node.parents.isEmpty();
    }
  }

  /// Marks a child of a restored directory, and its descendants, as reachable again.
  private static void markRestored(ModelNode directory, ModelNode node) {
    node.awaitingPurge = false;
    if (node.isDirectory()) {
      node.children.values().forEach(child -> markRestored(node, child));
    } else {
      node.parents.add(directory);
      node.deletedTreeLinks--;
    }
  }

  private Optional<Item> entry(long entryId) {
    return Optional.ofNullable(entries.get(entryId));
  }

  List<Long> entryIds() {
    return List.copyOf(entries.keySet());
  }

  private void remove(long entryId) {
    entry(entryId).orElseThrow().node.trashEntry = Optional.empty();
    entries.remove(entryId);
  }

  void empty(EmptyTrash c, Outcome outcome) {
    ModelRules.check(c.numbers().size() <= EmptyTrash.MAX_ENTRIES, INVALID_ARGUMENT);
    List<Long> deletable =
        c.numbers().stream()
            .distinct()
            .filter(entryId -> entry(entryId).filter(it -> mayEmpty(c.caller(), it)).isPresent())
            .toList();
    long purged = ModelTree.requireSuccess(outcome).ids().get(0);
    // The model has no versions, which can keep the directory of a user who does not purge all.
    if (purged == 0
        && !ModelRules.purgesAll(c.caller())
        && deletable.stream().allMatch(it -> entry(it).orElseThrow().node.isDirectory())) {
      return;
    }
    assertEquals(deletable.size(), purged);
    deletable.forEach(this::remove);
  }

  private boolean mayEmpty(Caller caller, Item entry) {
    ModelNode node = entry.node;
    boolean remover = caller.superuser() || caller.uid() == entry.uid;
    return canAccess(caller, entry)
        && (ModelRules.purgesAll(caller) || ModelRules.ownsTree(caller, node))
        && (node.children.isEmpty() || (remover && ModelRules.isAllowed(caller, node, 3)));
  }

  /// Forgets the entries that were purged to free quota. The model cannot predict how many.
  ///
  /// @param remaining the entries after the whole batch
  /// @param later the commands that follow in the batch, which may have removed other entries
  /// @param outcomes their outcomes
  void onEviction(List<TrashedInode> remaining, List<Submission> later, List<Outcome> outcomes) {
    TreeSet<Long> evicted = new TreeSet<>(entries.keySet());
    remaining.forEach(row -> evicted.remove(row.number()));
    for (int i = 0; i < outcomes.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Done done) {
        switch (later.get(i).command()) {
          case RestoreTrash c -> evicted.remove(c.number());
          // Eviction takes the oldest entries, so the command has removed the newest.
          case EmptyTrash c ->
              evicted.reversed().stream()
                  .filter(c.numbers()::contains)
                  .limit(done.ids().get(0))
                  .toList()
                  .forEach(evicted::remove);
          default -> {}
        }
      }
    }
    evicted.forEach(this::remove);
  }

  /// Expires entries oldest first, stopping at the first one that is not due.
  void expire(ExpireTrash c) {
    List<Long> due = new ArrayList<>();
    for (Map.Entry<Long, Item> oldest : entries.entrySet()) {
      long removed = oldest.getValue().removedNanos;
      boolean futureDated = removed > c.nowNanos() && oldest.getKey() < c.witness();
      if (due.size() == c.maxRows() || (removed >= c.beforeNanos() && !futureDated)) {
        break;
      }
      due.add(oldest.getKey());
    }
    due.forEach(this::remove);
  }
}
