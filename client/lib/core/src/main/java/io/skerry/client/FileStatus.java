package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.OCTAL;
import static io.skerry.proto.annotation.JsonFormat.OMITTED;
import static io.skerry.proto.annotation.JsonFormat.TEXT;
import static io.skerry.proto.annotation.JsonFormat.UNSIGNED;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.time.Instant;
import java.util.Optional;

/// A snapshot of the attributes of a file, directory, symbolic link or special file.
///
/// @param path absolute path, such as `/namespace/a/b`
/// @param name last path component; empty for `/`
/// @param type the file type
/// @param mode permission bits, within 07777
/// @param owner name of the owning user
/// @param group name of the owning user group
/// @param uid cluster-wide ID of the owner, unsigned
/// @param gid cluster-wide ID of the user group, unsigned
/// @param size size in bytes; for a symbolic link, the length of its target
/// @param links hard link count
/// @param atime access time; reads do not update it
/// @param mtime time of the last data change
/// @param ctime time of the last data or attribute change
/// @param version increases with every data change
/// @param linkTarget the target, for a symbolic link
/// @param inode inode ID within the namespace
/// @param device for a device file, `major << 32 | minor`
/// @param hasAcl whether the file has a default ACL, or an access ACL beyond its mode bits
/// @param hasXattrs whether the file has extended attributes
/// @param holeBytes lower bound on the bytes in holes, which read as zeros and use no space
/// @param aclId files of a namespace with the same value have the same access ACL, apart from their
///   mode bits; 0 without one
/// @param isPrivate whether the owner deliberately gave the owning group and others no permission.
///   Shares and links of the directories above do not apply to a private entry, and its copies must
///   be private too. An owner-only mode that a umask caused does not count. A version, or an entry
///   in a snapshot, is private also if the present entry is
/// @param fromUmask whether a umask made the entry owner-only. Inside a share, `mode` then shows
///   read permission for the group
/// @param hasShares whether the entry itself is shared, as opposed to a directory above it
/// @param movedByOther whether a user other than the owner or an administrator renamed, linked or
///   restored the entry to where it is
/// @param sharing for mirror links; empty for other users than administrators, and instead of
///   [EntrySharing#NONE]. A namespace's root has it if the cluster's format level can store it
/// @param writer for mirror links: the user who wrote a file's content; empty if the owner did, and
///   for other users than administrators
public record FileStatus(
    String path,
    String name,
    FileType type,
    @JsonAs(OCTAL) int mode,
    String owner,
    String group,
    @JsonAs(UNSIGNED) int uid,
    @JsonAs(UNSIGNED) int gid,
    long size,
    int links,
    Instant atime,
    Instant mtime,
    Instant ctime,
    long version,
    Optional<String> linkTarget,
    @JsonAs(TEXT) long inode,
    long device,
    boolean hasAcl,
    boolean hasXattrs,
    long holeBytes,
    @JsonAs(TEXT) long aclId,
    boolean fromUmask,
    boolean isPrivate,
    boolean hasShares,
    boolean movedByOther,
    @JsonAs(OMITTED) Optional<EntrySharing> sharing,
    @JsonAs(OMITTED) Optional<String> writer) {
  /// Creates a status that is private if its mode is owner-only.
  public FileStatus(
      String path,
      String name,
      FileType type,
      int mode,
      String owner,
      String group,
      int uid,
      int gid,
      long size,
      int links,
      Instant atime,
      Instant mtime,
      Instant ctime,
      long version,
      Optional<String> linkTarget,
      long inode,
      long device,
      boolean hasAcl,
      boolean hasXattrs,
      long holeBytes,
      long aclId) {
    this(
        path,
        name,
        type,
        mode,
        owner,
        group,
        uid,
        gid,
        size,
        links,
        atime,
        mtime,
        ctime,
        version,
        linkTarget,
        inode,
        device,
        hasAcl,
        hasXattrs,
        holeBytes,
        aclId,
        false,
        (mode & 077) == 0,
        false,
        false,
        Optional.empty(),
        Optional.empty());
  }

  /// The unit of [#blocks], in bytes.
  public static final int BLOCK_BYTES = 512;

  /// Returns [#storedBytes] in blocks, rounded up, as `st_blocks` does on a mount.
  public long blocks() {
    return -Math.floorDiv(-storedBytes(), BLOCK_BYTES);
  }

  /// Returns the size in bytes without holes, before replication and compression.
  public long storedBytes() {
    return size - holeBytes;
  }

  /// Returns the ID of this file's data: the inode number, `-` and the data version. The ID is
  /// unique in the namespace and is the same in a snapshot and in the list of the file's versions.
  /// It has no meaning for a status read from the path of an earlier file version.
  public String versionId() {
    return (inode == 0 ? 0 : new InodeId(inode).number()) + "-" + version;
  }

  /// Returns whether this is `.snapshots`, an entry of a snapshot, or a file version. These are
  /// read-only regardless of their mode.
  public boolean isHistory() {
    return inode > InodeId.MAX_NUMBER;
  }

  public boolean isDirectory() {
    return type == FileType.DIRECTORY;
  }

  public boolean isRegular() {
    return type == FileType.REGULAR;
  }

  public boolean isSymbolicLink() {
    return type == FileType.SYMBOLIC_LINK;
  }
}
