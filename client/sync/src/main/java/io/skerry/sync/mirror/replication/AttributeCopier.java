package io.skerry.sync.mirror.replication;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.FileType;
import io.skerry.sync.engine.SyncListener.Action;
import io.skerry.sync.mirror.replication.Worklist.Node;
import io.skerry.transfer.cluster.ClusterStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives copies the attributes of their originals. Accounts are matched by name. An ID without a
/// name is kept, unless it belongs to an account of the target. Thread-safe.
record AttributeCopier(RoundContext round) {
  /// Bounds the memory for extended attributes.
  private static final int BATCH_ENTRIES = 256;

  private record Update(Node node, FileType type, EntryAttributes attributes) {}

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

  void update(List<Node> nodes) throws IOException {
    for (int start = 0; start < nodes.size(); start += BATCH_ENTRIES) {
      List<Update> updates = Collections.synchronizedList(new ArrayList<>());
      round
          .workers()
          .forEach(
              nodes.subList(start, Math.min(nodes.size(), start + BATCH_ENTRIES)),
              RoundContext.THREADS,
              node -> round.attempt(node.path(), 0, () -> prepare(node).ifPresent(updates::add)));
      List<Map.Entry<String, EntryAttributes>> changes = new ArrayList<>();
      for (Update update : updates) {
        changes.add(Map.entry(round.target().path(update.node().target()), update.attributes()));
      }
      Iterator<Optional<SkerryException>> results =
          round.target().files().attributes().setAll(changes).iterator();
      for (Update update : updates) {
        Optional<SkerryException> failure = results.next();
        if (failure.isPresent()) {
          round.fail(update.node().path(), 0, failure.get());
          round.attempt(update.node().path(), 0, () -> restrict(update));
        } else {
          round.tracker().changed(Action.ATTRIBUTES, update.type(), update.node().path(), "");
        }
      }
    }
  }

  /// Hides new content in a directory whose permissions could not be copied.
  private void restrict(Update failed) throws SkerryException {
    if (failed.type() == FileType.DIRECTORY) {
      String path = round.target().path(failed.node().target());
      int allowed = FileAcls.modeWithoutAcl(failed.attributes().mode(), failed.attributes().acl());
      int everyone = allowed & (allowed >> 3) & 7;
      int mode = round.target().files().stat(path).mode();
      round.target().files().setMode(path, mode & (07700 | everyone << 3 | everyone));
    }
  }

  /// Returns the update if the copy differs.
  private Optional<Update> prepare(Node node) throws IOException {
    FileStatus original = round.source().stat(node.source());
    EntryAttributes wanted = forCopyOf(original);
    EntryAttributes actual = read(round.target(), round.target().stat(node.target()));
    boolean equal =
        wanted.xattrs().size() == actual.xattrs().size()
            && wanted.withXattrs(Map.of()).equals(actual.withXattrs(Map.of()));
    for (Map.Entry<String, byte[]> xattr : actual.xattrs().entrySet()) {
      equal &= Arrays.equals(wanted.xattrs().get(xattr.getKey()), xattr.getValue());
    }
    return equal ? Optional.empty() : Optional.of(new Update(node, original.type(), wanted));
  }
}
