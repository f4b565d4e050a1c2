package io.skerry.client.nio;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Copies or moves one file, symbolic link or empty directory. Within a namespace, a copy is a
/// clone and a move is a rename; otherwise the data is streamed through this client.
final class Transfer {
  private static final int PIECE = 256 * 1024;

  /// Errors ignored when copying ownership and ACLs, which the caller may not be able to set on the
  /// target.
  private static final Set<ErrorCode> NOT_GRANTED =
      EnumSet.of(
          ErrorCode.NOT_PERMITTED,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.NOT_FOUND);

  private final SkerryPath source;
  private final SkerryPath target;
  private final Options.Copying options;
  private final FileSystem from;
  private final FileSystem to;
  private final String sourcePath;
  private final String targetPath;

  Transfer(SkerryPath source, SkerryPath target, Options.Copying options) throws IOException {
    this.source = source;
    this.target = target;
    this.options = options;
    this.from = source.getFileSystem().files();
    this.to = target.getFileSystem().files();
    this.sourcePath = source.located();
    this.targetPath = target.located();
  }

  private boolean sameNamespace() {
    return source.getFileSystem().equals(target.getFileSystem())
        && namespace(sourcePath).equals(namespace(targetPath));
  }

  private static String namespace(String path) {
    return path.split("/", 3)[1];
  }

  void copy() throws IOException {
    if (options.atomic()) {
      throw new UnsupportedOperationException("ATOMIC_MOVE is not a valid copy option");
    }
    copy(options.links());
  }

  private void copy(LinkPolicy links) throws IOException {
    FileStatus original = Attributes.stat(source, links);
    Optional<FileStatus> there = there();
    if (there.isPresent() && same(original, there.get())) {
      return;
    }
    if (there.isPresent() && !options.replace()) {
      throw new FileAlreadyExistsException(target.toString());
    }
    try {
      if (original.isRegular()) {
        copyFile(original, there);
      } else {
        if (there.isPresent()) {
          remove(there.get());
        }
        copyOther(original);
      }
    } catch (SkerryException e) {
      throw NioExceptions.of(e, source, target);
    }
  }

  private Optional<FileStatus> there() throws IOException {
    try {
      return Optional.of(to.stat(targetPath, LinkPolicy.KEEP));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw NioExceptions.of(e, target);
    }
  }

  private boolean same(FileStatus original, FileStatus there) {
    return FileKey.of(source, original).equals(FileKey.of(target, there));
  }

  /// Copies a regular file. An existing target file is replaced atomically once the copy is
  /// complete.
  private void copyFile(FileStatus original, Optional<FileStatus> there) throws IOException {
    if (there.isPresent() && !there.get().isDirectory()) {
      replace(original);
      return;
    }
    if (there.isPresent()) {
      to.removeDirectory(targetPath);
    }
    try {
      makeCopy(original, targetPath);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS || !options.replace()) {
        throw e;
      }
      replace(original); // the target was created concurrently
    }
  }

  private void replace(FileStatus original) throws IOException {
    int slash = targetPath.lastIndexOf('/');
    String fresh = targetPath.substring(0, slash + 1) + ".skerry-copy-" + UUID.randomUUID();
    makeCopy(original, fresh);
    try {
      to.rename(fresh, targetPath, /* replace= */ true);
    } catch (SkerryException e) {
      discard(fresh, e);
      throw e;
    }
  }

  private void makeCopy(FileStatus original, String made) throws IOException {
    int mode = modeAlone(original);
    if (!sameNamespace() || !cloned(made, mode)) {
      send(made, mode);
    }
    if (options.attributes()) {
      try {
        copyAttributes(original, made);
      } catch (SkerryException e) {
        discard(made, e);
        throw e;
      }
    }
  }

  /// Returns false if the file has too many extents to clone in one operation.
  private boolean cloned(String made, int mode) throws SkerryException {
    try {
      to.cloneFile(sourcePath, made, mode);
      return true;
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.FILE_TOO_LARGE) {
        return false;
      }
      throw e;
    }
  }

  /// Returns the permission bits for a plain copy, which does not inherit the source's ACL.
  private int modeAlone(FileStatus original) throws SkerryException {
    return from.attributes().modeAlone(original) & 0777;
  }

  private void discard(String made, SkerryException reason) {
    try {
      to.delete(made);
    } catch (SkerryException e) {
      reason.addSuppressed(e);
    }
  }

  private void send(String made, int mode) throws IOException {
    FileReader reader = from.open(sourcePath);
    FileWriter writer = to.create(made, CreateOptions.defaults().withMode(mode));
    try (reader;
        InputStream in = reader.stream()) {
      byte[] piece = new byte[PIECE];
      for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
        writer.write(piece, 0, count);
      }
    } catch (IOException e) {
      writer.abort();
      throw e;
    }
    writer.close();
  }

  private void copyOther(FileStatus original) throws IOException {
    if (original.isDirectory()) {
      to.makeDirectory(targetPath, modeAlone(original), 0);
    } else if (original.isSymbolicLink()) {
      to.createSymbolicLink(targetPath, original.linkTarget().orElseThrow());
    } else {
      to.createSpecial(targetPath, original.type(), modeAlone(original), original.device());
    }
    if (options.attributes()) {
      copyAttributes(original, targetPath);
    }
  }

  private void copyAttributes(FileStatus original, String made) throws IOException {
    if (!original.isSymbolicLink()) {
      for (Map.Entry<String, byte[]> one : from.attributes().all(sourcePath).entrySet()) {
        to.attributes().set(made, one.getKey(), one.getValue(), FileAttributes.Existing.ANY);
      }
    }
    try {
      to.setOwner(
          made, Optional.of(original.owner()), Optional.of(original.group()), LinkPolicy.KEEP);
    } catch (SkerryException e) {
      if (!NOT_GRANTED.contains(e.errorCode())) {
        throw e;
      }
    }
    if (!original.isSymbolicLink()) {
      copyRights(original, made);
    }
    to.setTimes(
        made, Optional.of(original.atime()), Optional.of(original.mtime()), LinkPolicy.KEEP);
  }

  /// Copies the mode and ACLs. If the ACLs cannot be set, for example because their principals are
  /// unknown in the target cluster, the owning group gains no permissions.
  private void copyRights(FileStatus original, String made) throws IOException {
    FileStatus now = to.setMode(made, from.attributes().modeAlone(original));
    if (!original.hasAcl() && !now.hasAcl() && !original.isDirectory()) {
      return;
    }
    FileAcls lists = from.attributes().acl(sourcePath);
    try {
      to.attributes().setAcl(made, lists.access());
      if (original.isDirectory()) {
        to.attributes().setDefaultAcl(made, lists.defaults());
      }
    } catch (SkerryException e) {
      if (!NOT_GRANTED.contains(e.errorCode())) {
        throw e;
      }
    }
  }

  private void remove(FileStatus there) throws SkerryException {
    if (there.isDirectory()) {
      to.removeDirectory(targetPath);
    } else {
      to.delete(targetPath);
    }
  }

  void move() throws IOException {
    if (sourcePath.equals(targetPath) && source.getFileSystem().equals(target.getFileSystem())) {
      Attributes.stat(source, LinkPolicy.KEEP);
      return;
    }
    if (!sameNamespace()) {
      moveFar();
      return;
    }
    try {
      if (options.atomic()) {
        from.rename(sourcePath, targetPath, /* replace= */ true);
      } else {
        moveNear();
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CROSS_NAMESPACE) {
        throw NioExceptions.of(e, source, target);
      }
      moveFar();
    }
  }

  private void moveNear() throws IOException {
    FileStatus original = from.stat(sourcePath, LinkPolicy.KEEP);
    Optional<FileStatus> there = there();
    if (there.isPresent() && same(original, there.get())) {
      return;
    }
    if (there.isPresent() && !options.replace()) {
      throw new FileAlreadyExistsException(target.toString());
    }
    if (there.isPresent() && there.get().isDirectory() != original.isDirectory()) {
      remove(there.get());
    }
    from.rename(sourcePath, targetPath, options.replace());
  }

  private void moveFar() throws IOException {
    if (options.atomic()) {
      throw new AtomicMoveNotSupportedException(
          source.toString(), target.toString(), ErrorCode.CROSS_NAMESPACE.text());
    }
    FileStatus original = Attributes.stat(source, LinkPolicy.KEEP);
    if (there().filter(there -> same(original, there)).isPresent()) {
      return;
    }
    if (original.isDirectory()) {
      requireEmpty();
    }
    Options.Copying whole =
        new Options.Copying(options.replace(), /* attributes= */ true, false, LinkPolicy.KEEP);
    new Transfer(source, target, whole).copy(LinkPolicy.KEEP);
    try {
      if (from.stat(sourcePath, LinkPolicy.KEEP).inode() != original.inode()) {
        // replaced by another client, or by the copy itself if both URIs name one cluster
        return; 
      }
      String copied = PinnedPath.of(sourcePath, original.inode());
      if (original.isDirectory()) {
        from.removeDirectory(copied);
      } else {
        from.delete(copied);
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) {
        throw NioExceptions.of(e, source);
      }
    }
  }

  /// As elsewhere in `java.nio.file`, only an empty directory can be moved by copying.
  private void requireEmpty() throws IOException {
    Iterator<FileStatus> entries =
        NioExceptions.about(source, () -> from.list(sourcePath).iterator());
    if (entries.hasNext()) {
      throw new DirectoryNotEmptyException(source.toString());
    }
  }
}
