package io.skerry.metadata.model.file;

import io.soabase.recordbuilder.core.RecordBuilder;

/// The rarely used fields of an inode.
///
/// @param device device number of a device file: `major << 32 | minor`
/// @param acl ID of the access ACL; 0 if none
/// @param defaultAcl ID of a directory's default ACL; 0 if none
/// @param attributeBytes accounted size of the extended attributes
/// @param name name of the primary link; empty for the root and for unlinked inodes. Other links
///   are {@link LinkName} rows
/// @param trashWatermark for a directory, the last trash sequence number at the time its
///   permissions or parent last changed; entries up to it were deleted under other permissions
/// @param quota the nearest directory with a `DirectoryQuota`; 0 if none
/// @param layout number of times a file's data has moved to other chunks without changing
/// @param keyExposed whether a user who has lost read access may know the file's key
/// @param appends the latest versions that only appended data
/// @param holeBytes lower bound on the number of the file's bytes that no extent covers
/// @param lastWrite the author of a file's content
/// @param object the fields for S3 clients
/// @param limits those of the directory's own `DirectoryQuota`, repeated here so that snapshots
///   record them and mirrors copy them
/// @param movedByOther whether a user other than the owner or an administrator gave the inode one
///   of its names
@RecordBuilder
public record InodeExtras(
    long device,
    long acl,
    long defaultAcl,
    long attributeBytes,
    String name,
    long trashWatermark,
    long quota,
    long layout,
    boolean keyExposed,
    Appends appends,
    long holeBytes,
    LastWrite lastWrite,
    ObjectAttributes object,
    Limits limits,
    Sharing sharing,
    boolean movedByOther)
    implements InodeExtrasBuilder.With {
  public static final InodeExtras NONE = of(0, 0, 0);

  /// A directory's quota, where 0 means unlimited.
  public record Limits(long bytes, long inodes) {
    public static final Limits NONE = new Limits(0, 0);
  }

  /// Creates the extras of a new inode.
  public static InodeExtras of(long device, long acl, long defaultAcl) {
    return of(device, acl, defaultAcl, Sharing.NONE);
  }

  static InodeExtras of(long device, long acl, long defaultAcl, Sharing sharing) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        0,
        "",
        0,
        0,
        0,
        false,
        Appends.NONE,
        0,
        LastWrite.UNKNOWN,
        ObjectAttributes.NONE,
        Limits.NONE,
        sharing,
        /* movedByOther= */ false);
  }

  InodeExtras withNextLayout() {
    return withLayout(layout + 1);
  }

  /// Returns a copy for the next data version.
  ///
  /// @param appended the new value of `appends`
  InodeExtras withNewData(Appends appended) {
    return with()
        .appends(appended)
        .lastWrite(LastWrite.UNKNOWN)
        .object(ObjectAttributes.NONE)
        .build();
  }
}
