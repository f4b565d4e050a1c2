package io.skerry.sync.namespace;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.namespace.Worklist.Node;
import io.skerry.transfer.cluster.ClusterStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives copies the attributes of their originals. Accounts are matched by name. An ID without a
/// name is kept, unless it belongs to an account of the target. Thread-safe.
record AttributeCopier(RoundContext round) {

  /// Ignores the times of a directory, which are set after its entries.
  static boolean mayDiffer(FileStatus original, FileStatus copy) {
    return original.hasAcl()
        || copy.hasAcl()
        || original.hasXattrs()
        || copy.hasXattrs()
        || original.mode() != copy.mode()
        || !original.owner().equals(copy.owner())
        || !original.group().equals(copy.group())
        || !(original.isDirectory()
            || (original.mtime().equals(copy.mtime()) && original.atime().equals(copy.atime())));
  }

  /// Returns the attributes for the copy of an entry of the source.
  EntryAttributes forCopyOf(FileStatus original) throws IOException {
    return read(round.source(), original);
  }

  private static EntryAttributes read(InodeTree tree, FileStatus status) throws SkerryException {
    return ClusterStore.attributes(tree.files(), tree.path(status.inode()), status)
        .withOwners(Optional.of(status.owner()), Optional.of(status.group()))
        .asMirrored();
  }

  /// Sends concurrent requests, because entries that are addressed by inode cannot share one.
  void updateAll(List<Node> nodes) throws IOException {
    round
        .parallel()
        .forEach(
            nodes, RoundContext.THREADS, node -> round.attempt(node.path(), 0, () -> update(node)));
  }

  private void update(Node node) throws IOException {
    FileStatus original = round.source().stat(node.source());
    FileStatus copy = round.target().stat(node.target());
    EntryAttributes wanted = forCopyOf(original);
    if (areEqual(wanted, read(round.target(), copy))) {
      return;
    }
    var change = Map.entry(round.target().path(node.target()), wanted);
    Optional<SkerryException> failure =
        round.target().files().attributes().setAll(List.of(change)).get(0);
    if (failure.isEmpty()) {
      round.tracker().changed(Action.ATTRIBUTES, original.type(), node.path(), "");
      return;
    }
    round.fail(node.path(), 0, failure.get());
    if (copy.isDirectory()) {
      restrict(copy, wanted);
    }
  }

  /// Hides new content in a directory whose permissions could not be copied.
  private void restrict(FileStatus copy, EntryAttributes wanted) throws SkerryException {
    int allowed = FileAcls.modeWithoutAcl(wanted.mode(), wanted.acl());
    int everyone = allowed & (allowed >> 3) & 7;
    round
        .target()
        .files()
        .setMode(
            round.target().path(copy.inode()), copy.mode() & (07700 | everyone << 3 | everyone));
  }

  private static boolean areEqual(EntryAttributes first, EntryAttributes second) {
    return first.withXattrs(Map.of()).equals(second.withXattrs(Map.of()))
        && first.xattrs().size() == second.xattrs().size()
        && first.xattrs().entrySet().stream()
            .allMatch(it -> Arrays.equals(it.getValue(), second.xattrs().get(it.getKey())));
  }
}
