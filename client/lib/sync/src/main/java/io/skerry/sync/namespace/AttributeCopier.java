package io.skerry.sync.namespace;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.SyncListener.Action;
import io.skerry.sync.namespace.Worklist.Node;
import io.skerry.transfer.cluster.ClusterStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        || !source.owner(original).equals(target.owner(copy))
        || !source.group(original).equals(target.group(copy))
        || !(original.isDirectory()
            || (original.mtime().equals(copy.mtime()) && original.atime().equals(copy.atime())));
  }

  /// Returns the attributes for the copy of an entry of the source.
  EntryAttributes forCopyOf(FileStatus original) throws IOException {
    return forTarget(read(round.source(), original));
  }

  private EntryAttributes forTarget(EntryAttributes common) {
    return round.target().side().accounts().fromCommon(common);
  }

  /// Returns the attributes of an entry with its accounts in their common form.
  private static EntryAttributes read(InodeTree tree, FileStatus status) throws SkerryException {
    AccountTranslation accounts = tree.side().accounts();
    EntryAttributes own = ClusterStore.attributes(tree.files(), tree.path(status.inode()), status);
    return own.withOwners(Optional.of(accounts.owner(status)), Optional.of(accounts.group(status)))
        .withAcls(
            sorted(accounts.toCommonAcl(own.acl())), sorted(accounts.toCommonAcl(own.defaultAcl())))
        .asMirrored();
  }

  /// Each cluster orders the entries by its own IDs.
  private static List<AclEntry> sorted(List<AclEntry> acl) {
    return acl.stream()
        .sorted(Comparator.comparing(AclEntry::tag).thenComparing(AclEntry::name))
        .toList();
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
    EntryAttributes wanted = read(round.source(), original);
    if (areEqual(wanted, read(round.target(), copy))) {
      return;
    }
    var change = Map.entry(round.target().path(node.target()), forTarget(wanted));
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
