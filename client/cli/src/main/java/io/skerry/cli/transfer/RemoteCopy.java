package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/// Copies files and trees within a cluster. Unless it is cloned, data passes through this client
/// and is re-encrypted with the new file's key.
final class RemoteCopy {
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final Set<ErrorCode> FALLBACK_ERRORS =
      EnumSet.of(
          ErrorCode.FILE_TOO_LARGE,
          ErrorCode.ALREADY_EXISTS,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_PERMITTED);

  private final TransferJob job;
  private final FileSystem files;
  private final boolean preserve;
  private final boolean reflink;

  /// Inode of the destination directory of the current source argument.
  private volatile long destinationRootInode;

  /// Creates a copier that clones data instead of copying it if `reflink` is set.
  RemoteCopy(TransferJob job, FileSystem files, boolean preserve, boolean reflink) {
    this.reflink = reflink;
    this.job = job;
    this.files = files;
    this.preserve = preserve;
  }

  /// Copies a source of any type to exactly `target`.
  void copy(Source remote, Target target) {
    FileStatus source = remote.status();
    switch (source.type()) {
      case REGULAR ->
          job.submitFile(
              TransferJob.label(source.path(), target),
              source.size(),
              () -> copyFile(remote, target));
      case SYMBOLIC_LINK ->
          job.submitLink(TransferJob.label(source.path(), target), () -> copyLink(source, target));
      case DIRECTORY -> job.descend(() -> copyDirectory(remote, target));
      case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
          job.submitLink(
              TransferJob.label(source.path(), target), () -> copySpecial(source, target));
    }
  }

  private void copyDirectory(Source remote, Target target) throws IOException {
    FileStatus source = remote.status();
    if (!job.options().recursive()) {
      throw CommandException.of(source.path() + ": is a directory (use -r)");
    }
    if (reflink && job.options().allowsTreeClone() && tryCloneTree(remote, target)) {
      return;
    }
    // Through a symbolic link, the destination may be inside the source, causing endless recursion.
    if (remote.directory().isPresent() && isInode(source, destinationRootInode, target)) {
      throw CommandException.of(
          source.path() + ": skipped because it is the destination directory");
    }
    int mode = files.attributes().modeWithoutAcl(source);
    Optional<Instant> mtime = preserve ? Optional.of(source.mtime()) : Optional.empty();
    FileStatus created = new NewDirectory(target, mode, mtime).create(job, files);
    if (isInode(source, created.inode(), target)) {
      throw sameFileError(source, target);
    }
    if (remote.directory().isEmpty()) {
      destinationRootInode = created.inode();
    }
    for (FileStatus entry : files.list(remote.pinned())) {
      if (job.isStopped()) {
        return;
      }
      if (!job.options().excludes(entry.name())) {
        copy(remote.entry(entry), target.entry(created, entry.name()));
      }
    }
  }

  /// Tries to clone the whole tree in one server operation. Returns false if the caller should
  /// instead clone each entry, which also identifies any entry that fails.
  private boolean tryCloneTree(Source source, Target target) throws IOException {
    try {
      job.countClonedTree(files.cloneTree(source.pinned(), target.pinned(), preserve));
      return true;
    } catch (SkerryException e) {
      if (FALLBACK_ERRORS.contains(e.errorCode())) {
        return false;
      }
      throw e;
    }
  }

  private FileStatus createEntry(
      FileStatus source, Target target, OverwritePolicy.EntryCreator creator) throws IOException {
    boolean force = job.options().force();
    // The target may be an alias of the source, or the file that a source link points to.
    if (force && isSameFile(source, target)) {
      throw sameFileError(source, target);
    }
    return OverwritePolicy.replace(files, target, force, creator);
  }

  private static CommandException sameFileError(FileStatus source, Target target) {
    return CommandException.of(source.path() + " and " + target + " are the same file");
  }

  /// Returns whether `file` is the given inode of the target's namespace. Inode IDs are unique only
  /// within a namespace.
  private static boolean isInode(FileStatus file, long inode, Target target) {
    return file.inode() == inode
        && (file.path() + '/').startsWith('/' + target.path().names().getFirst() + '/');
  }

  private boolean isSameFile(FileStatus source, Target target) throws IOException {
    Optional<FileStatus> existing = target.status(files);
    if (existing.isEmpty()) {
      return false;
    }
    long inode = existing.get().inode();
    try {
      return isInode(source, inode, target)
          || (source.isSymbolicLink()
              && isInode(files.stat(source.path(), LinkPolicy.FOLLOW), inode, target));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false; // dangling link
    }
  }

  private void copyLink(FileStatus source, Target target) throws IOException {
    String linkTarget = source.linkTarget().orElse("");
    createEntry(source, target, path -> files.createSymbolicLink(path, linkTarget));
  }

  private void copySpecial(FileStatus source, Target target) throws IOException {
    int mode = files.attributes().modeWithoutAcl(source);
    createEntry(
        source, target, path -> files.createSpecial(path, source.type(), mode, source.device()));
  }

  private void cloneFile(Source remote, Target target) throws IOException {
    FileStatus source = remote.status();
    int mode = NewFile.withoutSetId(files.attributes().modeWithoutAcl(source));
    FileStatus created =
        createEntry(source, target, path -> files.cloneFile(remote.pinned(), path, mode));
    if (preserve) {
      target.setMtime(files, created, source.mtime());
    }
  }

  private void copyFile(Source source, Target target) throws IOException {
    if (reflink) {
      cloneFile(source, target);
      return;
    }
    try (FileReader reader = source.open(files);
        InputStream in = reader.stream()) {
      FileStatus opened = reader.status();
      CreateOptions options =
          NewFile.options(opened.size(), job.options().force())
              .withMode(NewFile.withoutSetId(files.attributes().modeWithoutAcl(opened)));
      if (preserve) {
        options = options.withMtime(opened.mtime());
      }
      byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, reader.size() + 1)];
      new NewFile(files, target, options).write(in, buffer, job::countBytes);
    }
  }
}
