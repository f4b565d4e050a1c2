package io.skerry.metadata.query;

import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.ShellCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads what a gateway may know without a user's signature: the top level of the bucket namespace
/// and the CORS rules of buckets. Checks no file permissions.
///
/// @param namespace the ID of the bucket namespace
public record ReadBuckets(int namespace) {
  private static final int STICKY = 01000;

  /// A directory, or a symbolic link whose target has no `.` or `..` component.
  ///
  /// @param path the directory that holds the objects, starting with its namespace. For a link,
  ///   this is its text
  /// @param export empty for a directory, and for a link from before the upgrade that added them
  public record Bucket(
      Name name, Inode inode, List<Name> path, Optional<BucketName.Export> export) {}

  /// @param last the last entry that was examined; empty on the last page
  public record Page(List<Bucket> buckets, Optional<Name> last) {}

  public Optional<Bucket> find(StateReader state, Name name) throws RejectedException {
    requireStickyRoot(state);
    return state.get(Dentry.key(namespace, InodeId.ROOT, name)).flatMap(it -> bucket(state, it));
  }

  /// @param limit the number of entries to examine
  public Page list(StateReader state, Optional<Name> after, int limit) throws RejectedException {
    requireStickyRoot(state);
    List<Dentry> entries = state.scan(Dentry.after(namespace, InodeId.ROOT, after), limit);
    return new Page(
        entries.stream().flatMap(it -> bucket(state, it).stream()).toList(),
        entries.size() < limit ? Optional.empty() : Optional.of(entries.getLast().name()));
  }

  /// Without the sticky bit, one user could replace the bucket of another. The check also keeps an
  /// unrelated namespace of the same name from being served by accident.
  private void requireStickyRoot(StateReader state) throws RejectedException {
    Inode root = state.require(Inode.key(namespace, InodeId.ROOT), ErrorCode.NOT_FOUND);
    if ((root.ownership().mode() & STICKY) == 0) {
      throw RejectedException.notPermitted(
          ("namespace %s is not set up for buckets; to serve its top-level directories"
                  + " as buckets, run: %s")
              .formatted(
                  BucketNamespace.NAME,
                  ShellCommand.of("skerry chmod 1777 /%s", BucketNamespace.NAME)));
    }
  }

  private static Optional<Bucket> bucket(StateReader state, Dentry entry) {
    if (entry.type() != FileType.DIRECTORY && entry.type() != FileType.SYMBOLIC_LINK) {
      return Optional.empty();
    }
    Inode inode = state.get(entry.childKey()).orElseThrow();
    String target = inode.isDirectory() ? entry.name().value() : inode.linkTarget();
    String absolute = target.startsWith("/") ? target : BucketNamespace.NAME + '/' + target;
    List<String> parts =
        Arrays.stream(absolute.split("/", -1)).filter(it -> !it.isEmpty()).toList();
    return parts.isEmpty() || parts.stream().anyMatch(it -> Name.validate(it).isPresent())
        ? Optional.empty()
        : Optional.of(
            new Bucket(
                entry.name(), inode, parts.stream().map(Name::new).toList(), export(state, entry)));
  }

  private static Optional<BucketName.Export> export(StateReader state, Dentry entry) {
    return entry.type() == FileType.DIRECTORY
        ? Optional.empty()
        : state
            .get(BucketName.key(entry.namespace(), entry.name()))
            .map(BucketName::export)
            .filter(it -> it.link() == entry.child().value());
  }

  /// Returns the CORS rules of a bucket's directory; empty if it has none.
  public static byte[] cors(StateReader state, int namespace, InodeId directory) {
    return HistoryView.of(state)
        .get(ExtendedAttribute.key(namespace, directory, BucketNamespace.CORS_ATTRIBUTE))
        .map(ExtendedAttribute::value)
        .orElse(new byte[0]);
  }
}
