package io.skerry.client.nio;

import io.skerry.client.CreateOptions;
import io.skerry.client.DefaultAcl;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LinkPolicy;
import io.skerry.client.StagedFile;
import io.skerry.client.Umask;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Copies or moves one file, symbolic link or empty directory. Within a namespace, a copy is a
/// clone and a move is a rename; otherwise the data is streamed through this client.
final class Transfer {
  /// Starts the name of a copy that will replace its target.
  static final String TEMPORARY_PREFIX = ".skerry-copy-";

  private static final int BUFFER_BYTES = 256 * 1024;
  private static final int SET_ID_BITS = 06000;

  /// Errors ignored when copying ownership and ACLs, which the caller may not be able to set on the
  /// target.
  private static final Set<ErrorCode> IGNORED_ATTRIBUTE_ERRORS =
      EnumSet.of(
          ErrorCode.NOT_PERMITTED,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.NOT_FOUND);

  private final SkerryPath source;
  private final SkerryPath target;
  private final Options.CopyOptions options;
  private final FileSystem sourceFiles;
  private final FileSystem targetFiles;
  private final String sourcePath;
  private final String targetPath;

  /// Whether the default ACL of the target's directory decides the permissions of the copy.
  private boolean inherits;

  /// Whether the copy gets the mode and ACL of its source after it is created.
  private boolean exact;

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
      choosePermissions(original);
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

  /// A library cannot warn, so a source that a default ACL would open keeps its own permissions.
  private void choosePermissions(FileStatus original) throws SkerryException {
    Optional<DefaultAcl> defaults =
        original.isSymbolicLink() || parent(targetPath).equals("/")
            ? Optional.empty()
            : targetFiles.attributes().defaultAcl(parent(targetPath));
    inherits = defaults.isPresent() && !isRestricted(original, defaults.get());
    exact = !inherits && (options.attributes() || defaults.isPresent());
  }

  private boolean isRestricted(FileStatus original, DefaultAcl defaults) throws SkerryException {
    int mode =
        defaults.inherit(DefaultAcl.creationMode(original.mode(), original.isDirectory())).mode();
    return DefaultAcl.exposes(mode, original.mode(), original.hasAcl() ? 007 : Umask.ofProcess())
        || (original.hasAcl()
            && !defaults
                .restrictedBy(sourceFiles.attributes().acl(sourcePath).access())
                .equals(defaults));
  }

  private void create(FileStatus original) throws IOException {
    try {
      createCopy(original, targetPath);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS || !options.replace()) {
        throw e;
      }
      replace(original, statTarget().orElseThrow(() -> e)); // it was created concurrently
    }
  }

  /// Replaces the target once the copy is complete.
  private void replace(FileStatus original, FileStatus existing) throws IOException {
    if (original.isRegular()
        && existing.isRegular()
        && existing.hasAcl()
        && existing.links() == 1
        && !options.attributes()
        && !exact) {
      overwrite(existing);
      return;
    }
    String tempPath = temporaryPath();
    createCopy(original, tempPath);
    try {
      install(tempPath, original, existing);
    } catch (SkerryException e) {
      discard(tempPath, original, e);
      throw e;
    }
  }

  /// Replaces only the data of a file, which stays shared as it is.
  private void overwrite(FileStatus existing) throws IOException {
    try (FileReader reader = sourceFiles.open(sourcePath);
        InputStream in = reader.stream();
        StagedFile staged = targetFiles.stage(targetPath, "", /* resume= */ false)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        staged.write(buffer, 0, count);
      }
      staged.replace(existing);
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

  private void createCopy(FileStatus original, String copyPath) throws IOException {
    int mode = initialMode(original);
    if (!original.isRegular()) {
      createOther(original, copyPath, mode);
    } else if (!sameNamespace() || !tryClone(copyPath, mode)) {
      copyData(original, copyPath, mode);
    }
    try {
      if (exact && !original.isSymbolicLink()) {
        targetFiles.setMode(copyPath, original.isDirectory() ? 0700 : 0600);
      }
      if (options.attributes()) {
        copyAttributes(original, copyPath);
      } else if (exact) {
        copyPermissions(original, copyPath);
      }
    } catch (SkerryException e) {
      discard(copyPath, original, e);
      throw e;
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

  /// Returns the mode to create the copy with. A plain copy does not get the source's ACL. An exact
  /// copy is private until it has its owner and ACL.
  private int initialMode(FileStatus original) throws SkerryException {
    if (inherits) {
      return DefaultAcl.creationMode(original.mode(), original.isDirectory());
    }
    if (exact) {
      return 0; // a share would give its members the owner's permissions
    }
    return sourceFiles.attributes().modeWithoutAcl(original) & 0777 & ~Umask.ofProcess();
  }

  private void discard(String copyPath, FileStatus original, Exception reason) {
    try {
      remove(copyPath, original);
    } catch (SkerryException e) {
      reason.addSuppressed(e);
    }
  }

  private void copyData(FileStatus original, String copyPath, int mode) throws IOException {
    try (FileReader reader = sourceFiles.open(sourcePath);
        InputStream in = reader.stream()) {
      FileWriter writer = targetFiles.create(copyPath, CreateOptions.defaults().withMode(mode));
      try {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
          writer.write(buffer, 0, count);
        }
        writer.close();
      } catch (IOException | RuntimeException e) {
        writer.abort();
        discard(copyPath, original, e);
        throw e;
      }
    }
  }

  private void createOther(FileStatus original, String copyPath, int mode) throws IOException {
    if (original.isDirectory()) {
      targetFiles.createDirectory(copyPath, mode, 0);
    } else if (original.isSymbolicLink()) {
      targetFiles.createSymbolicLink(copyPath, original.linkTarget().orElseThrow());
    } else {
      targetFiles.createSpecial(copyPath, original.type(), mode, original.device());
    }
  }

  private void copyAttributes(FileStatus original, String copyPath) throws IOException {
    if (!original.isSymbolicLink()) {
      for (Map.Entry<String, byte[]> xattr :
          sourceFiles.attributes().getAll(sourcePath).entrySet()) {
        targetFiles
            .attributes()
            .set(copyPath, xattr.getKey(), xattr.getValue(), FileAttributes.SetMode.ANY);
      }
    }
    // Under a default ACL, another owning group would receive permissions meant for this one.
    if (exact && !trySetOwner(copyPath, Optional.of(original.owner()), original.group())) {
      trySetOwner(copyPath, Optional.empty(), original.group());
    }
    if (!original.isSymbolicLink() && exact) {
      copyPermissions(original, copyPath);
    }
    targetFiles.setTimes(
        copyPath,
        Optional.of(original.atime()),
        Optional.of(original.mtime()),
        LinkPolicy.NO_FOLLOW);
  }

  private boolean trySetOwner(String copyPath, Optional<String> owner, String group)
      throws SkerryException {
    try {
      targetFiles.setOwner(copyPath, owner, Optional.of(group), LinkPolicy.NO_FOLLOW);
      return true;
    } catch (SkerryException e) {
      if (!IGNORED_ATTRIBUTE_ERRORS.contains(e.errorCode())) {
        throw e;
      }
      return false;
    }
  }

  /// Copies the mode and ACLs. If the ACLs cannot be set, for example because their principals are
  /// unknown in the target cluster, the owning group gains no permissions.
  private void copyPermissions(FileStatus original, String copyPath) throws IOException {
    FileStatus copy = targetFiles.stat(copyPath, LinkPolicy.NO_FOLLOW);
    if (copy.hasAcl()) {
      // Setting the mode would activate the entries inherited from the target directory.
      targetFiles.attributes().setAcl(copyPath, List.of());
    }
    int mode = sourceFiles.attributes().modeWithoutAcl(original);
    boolean sameOwners =
        copy.owner().equals(original.owner()) && copy.group().equals(original.group());
    targetFiles.setMode(copyPath, sameOwners && options.attributes() ? mode : mode & ~SET_ID_BITS);
    if (!original.hasAcl() && !original.isDirectory()) {
      return;
    }
    FileAcls acls = sourceFiles.attributes().acl(sourcePath);
    try {
      targetFiles.attributes().setAcl(copyPath, acls.access());
      if (original.isDirectory()) {
        targetFiles.attributes().setDefaultAcl(copyPath, acls.defaults());
      }
    } catch (SkerryException e) {
      if (!IGNORED_ATTRIBUTE_ERRORS.contains(e.errorCode())) {
        throw e;
      }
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
