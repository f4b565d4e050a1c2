package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.proto.types.InodeId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A restore point that covers one regular file.
///
/// @param names the names whose history includes it, in the order in which the file had them
/// @param createdNanos when the content became history
/// @param ancestors the distinct permissions of the directories that restricted access at that time
/// @param author the uid that wrote the content; retention counts each author separately
/// @param object present if a versioned directory keeps it until a user deletes it
@RecordBuilder
public record FileVersion(
    int namespace,
    InodeId inode,
    long generation,
    List<VersionName> names,
    long createdNanos,
    List<AccessControl> ancestors,
    int author,
    Optional<ObjectVersion> object,
    Charge charge)
    implements RestorePoint, FileVersionBuilder.With {
  public FileVersion {
    ancestors = List.copyOf(ancestors);
    names = List.copyOf(names);
  }

  /// The data that only this version keeps, as far as quotas count it.
  ///
  /// @param quotas the inode numbers of the quota directories; [#NAMESPACE] for the namespace
  public record Charge(long bytes, List<Long> quotas) {
    public static final Charge NONE = new Charge(0, List.of());
    public static final long NAMESPACE = 0;

    public Charge {
      quotas = List.copyOf(quotas);
    }
  }

  /// Returns whether the namespace's retention policy does not apply.
  public boolean isPermanent() {
    return object.isPresent();
  }

  public static RowKey<FileVersion> key(int namespace, InodeId inode, long generation) {
    return new KeyBytes().inode(namespace, inode).int64(~generation).key(Table.FILE_VERSION);
  }

  /// Returns the range of a file's versions, newest first.
  public static RowRange<FileVersion> of(int namespace, InodeId inode) {
    return new KeyBytes().inode(namespace, inode).range(Table.FILE_VERSION);
  }

  @Override
  public RowKey<FileVersion> key() {
    return key(namespace, inode, generation);
  }

  @Override
  public boolean covers(long number) {
    return number == inode.value();
  }

  @Override
  public List<RestorePointIndex> indexRows() {
    // Retention finds versions by age and by author, so permanent ones are indexed elsewhere.
    return Stream.of(
            Stream.of(
                isPermanent()
                    ? RestorePointIndex.permanentVersion(namespace, generation)
                    : RestorePointIndex.version(namespace, generation)),
            names.stream()
                .flatMap(name ->
                    Stream.of(
                        RestorePointIndex.versionName(this, name),
                        isPermanent()
                            ? RestorePointIndex.objectVersion(this, name)
                            : RestorePointIndex.versionAuthor(this, name))),
            charge.quotas().stream()
                .filter(_ -> !isPermanent())
                .map(quota -> RestorePointIndex.chargedVersion(this, quota)))
        .flatMap(keys -> keys)
        .map(index -> new RestorePointIndex(index, key()))
        .toList();
  }
}
