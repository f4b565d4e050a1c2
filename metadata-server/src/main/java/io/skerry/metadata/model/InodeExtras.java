package io.skerry.metadata.model;

/// Of an inode, what few questions are about.
///
/// @param device of a device, its number: major << 32 | minor
/// @param acl rights beside the permission bits; 0 for none
/// @param defaultAcl of a directory, what new entries start with; 0 for none
/// @param attributeBytes what its extended attributes count for
/// @param name its first name, in the parent; empty for the root and for what has none. Further
///   ones are rows of their own: {@link LinkName}
/// @param trashMark of a directory, the number of the last thing in the trash when its rights or
///   its parent last changed: what went there before did so under other rights
/// @param quota the nearest directory with a quota that counts it: {@link DirectoryQuota}; 0 for
///   none
/// @param layout of a regular file, how often the same content has come to lie in other chunks
/// @param keyKnown of a regular file, whether somebody who may read it no longer may know its key
/// @param appends of a regular file, how many of its last versions have only added bytes at the end
/// @param holeBytes of a regular file, how many of its bytes at least lie in no extent
public record InodeExtras(
    long device,
    long acl,
    long defaultAcl,
    long attributeBytes,
    String name,
    long trashMark,
    long quota,
    long layout,
    boolean keyKnown,
    long appends,
    long holeBytes) {
  public static final InodeExtras NONE = of(0, 0, 0);

  /// Those of something new.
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
        trashMark,
        quota,
        layout,
        keyKnown,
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
        trashMark,
        quota,
        layout,
        keyKnown,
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
        trashMark,
        quota,
        layout,
        keyKnown,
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
        trashMark,
        quota,
        layout,
        keyKnown,
        appends,
        holeBytes);
  }

  public InodeExtras withTrashMark(long changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        changed,
        quota,
        layout,
        keyKnown,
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
        trashMark,
        changed,
        layout,
        keyKnown,
        appends,
        holeBytes);
  }

  public InodeExtras withKeyKnown(boolean changed) {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashMark,
        quota,
        layout,
        changed,
        appends,
        holeBytes);
  }

  InodeExtras relaid() {
    return new InodeExtras(
        device,
        acl,
        defaultAcl,
        attributeBytes,
        name,
        trashMark,
        quota,
        layout + 1,
        keyKnown,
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
        trashMark,
        quota,
        layout,
        keyKnown,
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
        trashMark,
        quota,
        layout,
        keyKnown,
        appends,
        changed);
  }
}
