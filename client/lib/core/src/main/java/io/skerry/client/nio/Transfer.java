package io.skerry.client.nio;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.NewEntry;
import io.skerry.client.PrivateDirectories;
import io.skerry.client.Restrictions;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Copies or moves one file, symbolic link or empty directory. Within a namespace, a copy is a
/// clone and a move is a rename; otherwise the data is streamed through this client.
final class Transfer {
  /// Starts the name of a copy that will replace its target.
  static final String TEMPORARY_PREFIX = ".skerry-copy-";

  private static final int BUFFER_BYTES = 256 * 1024;

  private final SkerryPath source;
  private final SkerryPath target;
  private final Options.CopyOptions options;
  private final FileSystem sourceFiles;
  private final FileSystem targetFiles;
  private final String sourcePath;
  private final String targetPath;

  Transfer(SkerryPath source, SkerryPath target, Options.CopyOptions options) throws IOException {
    this.source = source;
    this.target = target;
    this.options = options;
    this.sourceFiles = source.files();
    this.targetFiles = target.files();
    this.sourcePath = source.clientPath();
    this.targetPath = target.clientPath();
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
    Optional<FileStatus> existing = statTarget();
    if (existing.isPresent() && isSameFile(original, existing.get())) {
      return;
    }
    if (existing.isPresent() && !options.replace()) {
      throw new FileAlreadyExistsException(target.toString());
    }
    try {

      if (existing.isPresent()) {
        replace(original, existing.get());
      } else {
        create(original);
      }
    } catch (SkerryException e) {
      throw NioExceptions.of(e, source, target);
    }
  }

  private Optional<FileStatus> statTarget() throws IOException {
    try {
      return Optional.of(targetFiles.stat(targetPath, LinkPolicy.NO_FOLLOW));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw NioExceptions.of(e, target);
    }
  }

  private boolean isSameFile(FileStatus original, FileStatus existing) {
    return FileKey.of(source, original).equals(FileKey.of(target, existing));
  }

  static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }

  private void create(FileStatus original) throws IOException {
    try {
      createCopy(original, targetPath, /* replace= */ false);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS || !options.replace()) {
        throw e;
      }
      replace(original, statTarget().orElseThrow(() -> e)); // it was created concurrently
    }
  }

  /// Replaces the target once the copy is complete.
  private void replace(FileStatus original, FileStatus existing) throws IOException {
    if (original.isRegular() && !options.attributes() && isShared(existing)) {
      overwrite(original, existing);
      return;
    }
    if (!original.isDirectory() && !existing.isDirectory()) {
      createCopy(original, targetPath, /* replace= */ true);
      return;
    }
    String tempPath = temporaryPath();
    createCopy(original, tempPath, /* replace= */ false);
    try {
      install(tempPath, original, existing);
    } catch (SkerryException e) {
      discard(tempPath, original, e);
      throw e;
    }
  }

  private boolean isShared(FileStatus existing) throws SkerryException {
    return existing.isRegular()
        && existing.links() == 1
        && (existing.hasAcl() || existing.hasShares() || targetFiles.shares().isShared(targetPath));
  }

  /// Replaces only the data of a file, which stays as shared as the source's restrictions allow.
  private void overwrite(FileStatus original, FileStatus existing) throws IOException {
    try (StagedFile staged = targetFiles.stage(targetPath, "", /* resume= */ false)) {
      staged.restrictOnReplace(
          sourceFiles.attributes().restrictions(original).and(enclosing(original)));
      staged.endLinksOnReplace();
      stream(staged);
      staged.replace(existing);
    }
  }

  private Restrictions enclosing(FileStatus original) throws SkerryException {
    return original.isPrivate()
        ? Restrictions.NONE
        : PrivateDirectories.ofCopy(sourceFiles, sourcePath, targetFiles, targetPath);
  }

  private void stream(StagedFile staged) throws IOException {
    try (FileReader reader = sourceFiles.open(sourcePath);
        InputStream in = reader.stream()) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        staged.write(buffer, 0, count);
      }
    }
  }

  private String temporaryPath() {
    return targetPath.substring(0, targetPath.lastIndexOf('/') + 1)
        + TEMPORARY_PREFIX
        + UUID.randomUUID();
  }

  /// Renames a complete entry in the target's directory over the target, whatever their types.
  private void install(String tempPath, FileStatus entry, FileStatus existing)
      throws SkerryException {
    if (existing.isDirectory() != entry.isDirectory()) {
      remove(targetPath, existing);
    }
    targetFiles.rename(tempPath, targetPath, /* replace= */ true);
  }

  private void createCopy(FileStatus original, String copyPath, boolean replace)
      throws IOException {
    String parent = parent(copyPath);
    FileAcls directory =
        parent.equals("/")
            ? new FileAcls(targetFiles.stat(parent), List.of(), List.of())
            : targetFiles.attributes().acl(parent);
    CopyAttributes attributes =
        CopyAttributes.of(
            sourceFiles, original, directory, options.attributes(), enclosing(original));
    if (!original.isRegular()) {
      attributes.create(it -> createOther(original, copyPath, it, replace));
    } else if (replace
        || !sameNamespace()
        || !attributes.ordinary()
        || !tryClone(copyPath, attributes.candidates().get(0).mode())) {
      copyData(original, copyPath, attributes, replace);
    }
  }

  /// Returns false if the file has too many extents to clone in one operation.
  private boolean tryClone(String copyPath, int mode) throws SkerryException {
    try {
      targetFiles.cloneFile(sourcePath, copyPath, mode);
      return true;
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.FILE_TOO_LARGE) {
        return false;
      }
      throw e;
    }
  }

  private void discard(String copyPath, FileStatus original, Exception reason) {
    try {
      remove(copyPath, original);
    } catch (SkerryException e) {
      reason.addSuppressed(e);
    }
  }

  private void copyData(
      FileStatus original, String copyPath, CopyAttributes attributes, boolean replace)
      throws IOException {
    if (sameNamespace() && original.size() > 0) {
      try (StagedFile staged = targetFiles.stage(copyPath, "", /* resume= */ false)) {
        staged.append(sourcePath, original.version(), 0, original.size());
        attributes.create(it -> staged.publish(it, replace));
        return;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.VERSION_CONFLICT) {
          throw e;
        }
        // The source is being written, which does not disturb a reader.
      }
    }
    try (StagedFile staged = targetFiles.stage(copyPath, "", /* resume= */ false)) {
      stream(staged);
      attributes.create(it -> staged.publish(it, replace));
    }
  }

  private void createOther(
      FileStatus original, String copyPath, EntryAttributes attributes, boolean replace)
      throws SkerryException {
    NewEntry entry;
    if (original.isDirectory()) {
      entry = NewEntry.directory(copyPath, attributes);
    } else if (original.isSymbolicLink()) {
      entry = NewEntry.symbolicLink(copyPath, original.linkTarget().orElseThrow(), attributes);
    } else {
      entry = NewEntry.special(copyPath, original.type(), original.device(), attributes);
    }
    CreateOutcome outcome =
        targetFiles.createAll(List.of(replace ? entry.replacing() : entry)).get(0);
    if (outcome instanceof CreateOutcome.Failed failed) {
      throw failed.failure();
    }
  }

  private void remove(String path, FileStatus entry) throws SkerryException {
    if (entry.isDirectory()) {
      targetFiles.removeDirectory(path);
    } else {
      targetFiles.delete(path);
    }
  }

  void move() throws IOException {
    if (sourcePath.equals(targetPath) && source.getFileSystem().equals(target.getFileSystem())) {
      Attributes.stat(source, LinkPolicy.NO_FOLLOW);
      return;
    }
    if (!sameNamespace()) {
      moveByCopy();
      return;
    }
    try {
      if (options.atomic()) {
        sourceFiles.rename(sourcePath, targetPath, /* replace= */ true);
      } else {
        moveByRename();
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CROSS_NAMESPACE) {
        throw NioExceptions.of(e, source, target);
      }
      moveByCopy();
    }
  }

  private void moveByRename() throws IOException {
    FileStatus original = sourceFiles.stat(sourcePath, LinkPolicy.NO_FOLLOW);
    Optional<FileStatus> existing = statTarget();
    if (existing.isPresent() && isSameFile(original, existing.get())) {
      return;
    }
    if (existing.isPresent() && !options.replace()) {
      throw new FileAlreadyExistsException(target.toString());
    }
    if (existing.isEmpty() || existing.get().isDirectory() == original.isDirectory()) {
      sourceFiles.rename(sourcePath, targetPath, options.replace());
      return;
    }
    // A rename cannot change the type. The target is removed only once the source has moved.
    String tempPath = temporaryPath();
    sourceFiles.rename(sourcePath, tempPath, /* replace= */ false);
    try {
      install(tempPath, original, existing.get());
    } catch (SkerryException e) {
      try {
        sourceFiles.rename(tempPath, sourcePath, /* replace= */ false);
      } catch (SkerryException undo) {
        throw new FileSystemException(
            source.toString(),
            target.toString(),
            e.getMessage() + "; the source is now at " + tempPath + ": " + undo.getMessage());
      }
      throw e;
    }
  }

  private void moveByCopy() throws IOException {
    if (options.atomic()) {
      throw new AtomicMoveNotSupportedException(
          source.toString(), target.toString(), ErrorCode.CROSS_NAMESPACE.text());
    }
    FileStatus original = Attributes.stat(source, LinkPolicy.NO_FOLLOW);
    if (statTarget().filter(existing -> isSameFile(original, existing)).isPresent()) {
      return;
    }
    if (original.isDirectory()) {
      requireEmpty();
    }
    Options.CopyOptions copyOptions =
        new Options.CopyOptions(
            options.replace(), /* attributes= */ true, false, LinkPolicy.NO_FOLLOW);
    new Transfer(source, target, copyOptions).copy(LinkPolicy.NO_FOLLOW);
    try {
      if (sourceFiles.stat(sourcePath, LinkPolicy.NO_FOLLOW).inode() != original.inode()) {
        // replaced by another client, or by the copy itself if both URIs name one cluster
        return;
      }
      String copied = PinnedPath.of(sourcePath, original.inode());
      if (original.isDirectory()) {
        sourceFiles.removeDirectory(copied);
      } else {
        sourceFiles.delete(sourceFiles.ifDataUnchanged(original)); // a later write is not lost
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
        NioExceptions.call(source, () -> sourceFiles.list(sourcePath).iterator());
    if (entries.hasNext()) {
      throw new DirectoryNotEmptyException(source.toString());
    }
  }
}
