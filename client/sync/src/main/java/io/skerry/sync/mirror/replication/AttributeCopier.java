package io.skerry.sync.mirror.replication;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.sync.engine.SyncListener.Action;
import io.skerry.sync.mirror.replication.Worklist.Node;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Accounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Gives copies the attributes of their originals. Accounts are matched by name. An ID without a
/// name is kept, unless it belongs to an account of the target. Thread-safe.
final class AttributeCopier {
  /// Bounds the memory for extended attributes.
  private static final int BATCH_ENTRIES = 256;

  private final RoundContext round;
  private final ClusterStore accounts;

  private record Update(Node node, FileType type, EntryAttributes attributes) {}

  AttributeCopier(RoundContext round) {
    this.round = round;
    accounts = new ClusterStore(round.target().side().client());
  }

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
    EntryAttributes wanted = read(round.source(), original);
    requireUnassigned(accounts.users(), "user", original.owner());
    requireUnassigned(accounts.groups(), "group", original.group());
    for (AclEntry entry :
        Stream.concat(wanted.acl().stream(), wanted.defaultAcl().stream()).toList()) {
      if (entry.tag() == AclEntry.Tag.USER) {
        requireUnassigned(accounts.users(), "user", entry.name());
      } else if (entry.tag() == AclEntry.Tag.GROUP) {
        requireUnassigned(accounts.groups(), "group", entry.name());
      }
    }
    return wanted;
  }

  private static void requireUnassigned(Accounts known, String kind, String nameOrId)
      throws IOException {
    if (Character.isDigit(nameOrId.charAt(0))) {
      Optional<String> name = known.name(Integer.parseUnsignedInt(nameOrId));
      if (name.isPresent()) {
        throw new SkerryException(
            ErrorCode.NOT_PERMITTED,
            "",
            "%s ID %s has no name at the source but is %s at the target; name it at the source with: skerry %s create"
                .formatted(kind, nameOrId, name.get(), kind));
      }
    }
  }

  private static EntryAttributes read(InodeTree tree, FileStatus status) throws SkerryException {
    return ClusterStore.attributes(tree.files(), tree.path(status.inode()), status)
        .withOwners(Optional.of(status.owner()), Optional.of(status.group()));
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
        } else {
          round.tracker().changed(Action.ATTRIBUTES, update.type(), update.node().path(), "");
        }
      }
    }
  }

  /// Removes obsolete extended attributes, and returns the update if the copy differs.
  private Optional<Update> prepare(Node node) throws IOException {
    FileStatus original = round.source().stat(node.source());
    EntryAttributes wanted = forCopyOf(original);
    EntryAttributes actual = read(round.target(), round.target().stat(node.target()));
    boolean equal =
        wanted.xattrs().size() == actual.xattrs().size()
            && wanted.withXattrs(Map.of()).equals(actual.withXattrs(Map.of()));
    for (Map.Entry<String, byte[]> xattr : actual.xattrs().entrySet()) {
      byte[] value = wanted.xattrs().get(xattr.getKey());
      equal &= Arrays.equals(value, xattr.getValue());
      // A longer old value could exceed the limit per file together with the new ones.
      if (value == null || value.length < xattr.getValue().length) {
        round
            .target()
            .files()
            .attributes()
            .remove(round.target().path(node.target()), xattr.getKey());
      }
    }
    return equal ? Optional.empty() : Optional.of(new Update(node, original.type(), wanted));
  }
}
