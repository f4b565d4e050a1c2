package io.skerry.client.nio;

import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;

/// A snapshot of a file's attributes.
///
/// @param fileKey equal for all hard links to the file
/// @param mode the bits that [#permissions] reports
record Attributes(FileStatus status, FileKey fileKey, int mode) implements PosixFileAttributes {
  Attributes(FileStatus status, FileKey fileKey) {
    this(status, fileKey, status.mode());
  }

  static FileStatus stat(SkerryPath path, LinkPolicy links) throws IOException {
    String clientPath = path.clientPath();
    return NioExceptions.call(path, () -> path.files().stat(clientPath, links));
  }

  static Attributes read(SkerryPath path, LinkPolicy links) throws IOException {
    FileStatus status = stat(path, links);
    return new Attributes(status, FileKey.of(path, status));
  }

  /// Returns the client library path for ACLs and extended attributes. Fails for a symbolic link
  /// that is not followed, because links have neither.
  static String xattrPath(SkerryPath path, LinkPolicy links) throws IOException {
    if (links == LinkPolicy.NO_FOLLOW && stat(path, links).isSymbolicLink()) {
      throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, path);
    }
    return path.clientPath();
  }

  @Override
  public FileTime lastModifiedTime() {
    return FileTime.from(status.mtime());
  }

  /// Reads do not update the access time; it changes only when set explicitly.
  @Override
  public FileTime lastAccessTime() {
    return FileTime.from(status.atime());
  }

  /// Returns the modification time, as the interface permits when creation times are not stored.
  @Override
  public FileTime creationTime() {
    return lastModifiedTime();
  }

  FileTime changeTime() {
    return FileTime.from(status.ctime());
  }

  @Override
  public boolean isRegularFile() {
    return status.isRegular();
  }

  @Override
  public boolean isDirectory() {
    return status.isDirectory();
  }

  @Override
  public boolean isSymbolicLink() {
    return status.isSymbolicLink();
  }

  @Override
  public boolean isOther() {
    return !isRegularFile() && !isDirectory() && !isSymbolicLink();
  }

  @Override
  public long size() {
    return status.size();
  }

  @Override
  public UserPrincipal owner() {
    return new PrincipalLookupService.User(status.owner());
  }

  @Override
  public GroupPrincipal group() {
    return new PrincipalLookupService.Group(status.group());
  }

  @Override
  public Set<PosixFilePermission> permissions() {
    return Modes.permissions(mode);
  }

  /// Returns `st_mode`: the permission and file type bits.
  int modeWithType() {
    return status.mode() | status.type().modeBits();
  }

  /// Returns `st_rdev`. As in the default Linux provider, one value combines the major and minor
  /// numbers.
  long device() {
    boolean device =
        status.type() == FileType.CHARACTER_DEVICE || status.type() == FileType.BLOCK_DEVICE;
    return device ? status.device() : 0;
  }
}
