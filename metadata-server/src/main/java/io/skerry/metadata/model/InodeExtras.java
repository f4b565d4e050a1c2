package io.skerry.metadata.model;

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
/// @param quota the nearest directory with a {@link DirectoryQuota}; 0 if none
/// @param layout number of times a file's data has moved to other chunks without changing
/// @param keyExposed whether a user who has lost read access may know the file's key
/// @param appends number of consecutive latest versions that only appended data
/// @param holeBytes lower bound on the number of the file's bytes that no extent covers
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
    long appends,
    long holeBytes) {
  public static final InodeExtras NONE = of(0, 0, 0);

  /// Creates the extras of a new inode.
  public static InodeExtras of(long device, long acl, long defaultAcl) {
    return new InodeExtras(device, acl, defaultAcl, 0, "", 0, 0, 0, false, 0, 0);
  }

  public InodeExtras withAcl(long changed) {
    return new InodeExtras(
        device,
        changed,
        defaultAcl,
        attributeBytes,
        name,
        trashWatermark,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  public InodeExtras withDefaultAcl(long changed) {
    return new InodeExtras(
        device,
        acl,
        changed,
        attributeBytes,
        name,
        trashWatermark,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  public InodeExtras withAttributeBytes(long changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        changed,
        name,
        trashWatermark,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  InodeExtras withName(String changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        changed,
        trashWatermark,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  public InodeExtras withTrashWatermark(long changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        changed,
        quota,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  public InodeExtras withQuota(long changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashWatermark,
        changed,
        layout,
        keyExposed,
        appends,
        holeBytes);
  }

  public InodeExtras withKeyExposed(boolean changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashWatermark,
        quota,
        layout,
        changed,
        appends,
        holeBytes);
  }

  InodeExtras withNextLayout() {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashWatermark,
        quota,
        layout + 1,
        keyExposed,
        appends,
        holeBytes);
  }

  InodeExtras withAppends(long changed) {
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
        changed,
        holeBytes);
  }

  public InodeExtras withHoleBytes(long changed) {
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
        changed);
  }
}
