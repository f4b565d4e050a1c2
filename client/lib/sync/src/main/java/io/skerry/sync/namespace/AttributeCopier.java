package io.skerry.sync.namespace;

import io.skerry.client.EntryAttributes;
import io.skerry.client.EntrySharing;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.plan.AttributeMerge;
import io.skerry.sync.namespace.Worklist.Node;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// Gives copies the attributes of their originals. Thread-safe.
record AttributeCopier(RoundContext round) {

  /// Ignores the times of a directory, which are set after its entries.
  boolean mayDiffer(FileStatus original, FileStatus copy) throws SkerryException {
    AccountTranslation source = round.source().side().accounts();
    AccountTranslation target = round.target().side().accounts();
    return original.hasAcl()
        || copy.hasAcl()
        || original.hasXattrs()
        || copy.hasXattrs()
        || original.mode() != copy.mode()
        || differInSharing(original, copy)
        || !source.owner(original).equals(target.owner(copy))
        || !source.group(original).equals(target.group(copy))
        || !(original.isDirectory()
            || (original.mtime().equals(copy.mtime()) && original.atime().equals(copy.atime())));
  }

  boolean differInSharing(FileStatus original, FileStatus copy) throws SkerryException {
    return !round
        .source()
        .side()
        .accounts()
        .sharing(original)
        .equals(round.target().side().accounts().sharing(copy));
  }

  /// Returns the attributes for the copy of an entry of the source.
  EntryAttributes forCopyOf(FileStatus original) throws IOException {
    EntryAttributes attributes = forTarget(original, read(round.source(), original));
    if (!original.isRegular()) {
      return attributes;
    }
    AccountTranslation source = round.source().side().accounts();
    String writer =
        original.writer().isPresent()
            ? source.toCommon(false, original.writer().get(), OptionalInt.empty())
            : source.owner(original);
    return attributes.withWriter(round.target().side().accounts().fromCommon(false, writer));
  }

  /// Adds the times of the original, and what a root records about its namespace.
  private EntryAttributes forTarget(FileStatus original, Attributes common) {
    PosixMetadata metadata = common.metadata();
    boolean linksBound = original.sharing().filter(EntrySharing::linksBound).isPresent();
    return round
        .target()
        .side()
        .accounts()
        .fromCommon(
            metadata
                .toEntryAttributes(common.mode())
                .withSharing(Optional.of(metadata.sharing().withLinksBound(linksBound)))
                .withTimes(Optional.of(original.atime()), Optional.of(original.mtime())));
  }

  /// Returns the attributes of an entry without times, and with its accounts in their common form.
  private static Attributes read(InodeTree tree, FileStatus status) throws SkerryException {
    PosixMetadata own = PosixMetadata.read(tree.files(), status, tree.path(status.inode()));
    return new Attributes(status.mode(), 0, own.toCommon(tree.side().accounts(), status).encode());
  }

  /// Takes from each copy the access that its original does not give, and adds none.
  void restrictAll(List<Node> nodes) throws IOException {
    updateAll(nodes, /* mayOpen= */ false);
  }

  /// Makes the attributes of each copy equal to those of its original.
  void updateAll(List<Node> nodes) throws IOException {
    updateAll(nodes, /* mayOpen= */ true);
  }

  /// Sends concurrent requests, because entries that are addressed by inode cannot share one.
  private void updateAll(List<Node> nodes, boolean mayOpen) throws IOException {
    round
        .parallel()
        .forEach(
            nodes,
            RoundContext.THREADS,
            node -> round.attempt(node.path(), 0, () -> update(node, mayOpen)));
  }

  private void update(Node node, boolean mayOpen) throws IOException {
    FileStatus original = round.source().stat(node.source());
    FileStatus copy = round.target().stat(node.target());
    Attributes wanted = read(round.source(), original);
    Attributes current = read(round.target(), copy);
    boolean opens = wanted.differsInAccess(current) && !AttributeMerge.includes(current, wanted);
    if (opens && !mayOpen) {
      if (!AttributeMerge.includes(wanted, current)) {
        write(node, original, copy, AttributeMerge.intersection(current, wanted));
      }
      return;
    }
    boolean equal =
        wanted.equals(current)
            && original.mtime().equals(copy.mtime())
            && original.atime().equals(copy.atime())
            && !differInSharing(original, copy);
    if (!equal && write(node, original, copy, wanted)) {
      round.tracker().changed(Action.ATTRIBUTES, original.type(), node.path(), "");
    }
    if (!mayOpen) {
      round.work().markCurrent(node);
    }
  }

  /// Hides new content in a directory whose permissions cannot be set, and returns false then.
  private boolean write(Node node, FileStatus original, FileStatus copy, Attributes wanted)
      throws IOException {
    String path = round.target().path(node.target());
    var change = Map.entry(path, forTarget(original, wanted));
    Optional<SkerryException> failure =
        round.target().files().attributes().setAll(List.of(change)).get(0);
    if (failure.isEmpty()) {
      return true;
    }
    round.fail(node.path(), 0, failure.get());
    if (copy.isDirectory()) {
      int everyone = differInSharing(original, copy) ? 0 : AttributeMerge.everyone(wanted);
      round.target().files().setMode(path, copy.mode() & (07700 | everyone << 3 | everyone));
    }
    return false;
  }
}
