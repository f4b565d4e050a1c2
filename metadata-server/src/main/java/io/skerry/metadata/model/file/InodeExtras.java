package io.skerry.metadata.model.file;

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
    boolean movedByOther) {
  public static final InodeExtras NONE = of(0, 0, 0);

  /// Creates the extras of an inode that has nothing to do with shares.
  public InodeExtras(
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
      Limits limits) {
    this(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashWatermark,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes,
        lastWrite,
        object,
        limits,
        Sharing.NONE,
        /* movedByOther= */ false);
  }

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

  public InodeExtras withAcl(long changed) {
    Copy copy = new Copy();
    copy.acl = changed;
    return copy.build();
  }

  public InodeExtras withDefaultAcl(long changed) {
    Copy copy = new Copy();
    copy.defaultAcl = changed;
    return copy.build();
  }

  public InodeExtras withAttributeBytes(long changed) {
    Copy copy = new Copy();
    copy.attributeBytes = changed;
    return copy.build();
  }

  InodeExtras withName(String changed) {
    Copy copy = new Copy();
    copy.name = changed;
    return copy.build();
  }

  public InodeExtras withTrashWatermark(long changed) {
    Copy copy = new Copy();
    copy.trashWatermark = changed;
    return copy.build();
  }

  public InodeExtras withQuota(long changed) {
    Copy copy = new Copy();
    copy.quota = changed;
    return copy.build();
  }

  public InodeExtras withLimits(Limits changed) {
    Copy copy = new Copy();
    copy.limits = changed;
    return copy.build();
  }

  InodeExtras withSharing(Sharing changed) {
    Copy copy = new Copy();
    copy.sharing = changed;
    return copy.build();
  }

  public InodeExtras withMovedByOther(boolean changed) {
    Copy copy = new Copy();
    copy.movedByOther = changed;
    return copy.build();
  }

  public InodeExtras withKeyExposed(boolean changed) {
    Copy copy = new Copy();
    copy.keyExposed = changed;
    return copy.build();
  }

  InodeExtras withNextLayout() {
    Copy copy = new Copy();
    copy.layout = layout + 1;
    return copy.build();
  }

  InodeExtras withAppends(Appends changed) {
    Copy copy = new Copy();
    copy.appends = changed;
    return copy.build();
  }

  public InodeExtras withHoleBytes(long changed) {
    Copy copy = new Copy();
    copy.holeBytes = changed;
    return copy.build();
  }

  public InodeExtras withLastWrite(LastWrite changed) {
    Copy copy = new Copy();
    copy.lastWrite = changed;
    return copy.build();
  }

  InodeExtras withObject(ObjectAttributes changed) {
    Copy copy = new Copy();
    copy.object = changed;
    return copy.build();
  }

  /// Returns a copy for the next data version.
  ///
  /// @param appended the new value of `appends`
  InodeExtras withNewData(Appends appended) {
    Copy copy = new Copy();
    copy.appends = appended;
    copy.lastWrite = LastWrite.UNKNOWN;
    copy.object = ObjectAttributes.NONE;
    return copy.build();
  }

  /// A mutable copy of the components that the `with` methods change.
  private final class Copy {
    long acl = acl();
    long defaultAcl = defaultAcl();
    long attributeBytes = attributeBytes();
    String name = name();
    long trashWatermark = trashWatermark();
    long quota = quota();
    long layout = layout();
    boolean keyExposed = keyExposed();
    Appends appends = appends();
    long holeBytes = holeBytes();
    LastWrite lastWrite = lastWrite();
    ObjectAttributes object = object();
    Limits limits = limits();
    Sharing sharing = sharing();
    boolean movedByOther = movedByOther();

    InodeExtras build() {
      return new InodeExtras(
          device,
          acl,
          defaultAcl,
          attributeBytes,
          name,
          trashWatermark,
          quota,
          layout,
          keyExposed,
          appends,
          holeBytes,
          lastWrite,
          object,
          limits,
          sharing,
          movedByOther);
    }
  }
}
