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
  private static final Set<ErrorCode> ONE_BY_ONE =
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
  private volatile long top;

  /// Creates a copier that clones data instead of copying it if `reflink` is set.
  RemoteCopy(TransferJob job, FileSystem files, boolean preserve, boolean reflink) {
    this.reflink = reflink;
    this.job = job;
    this.files = files;
    this.preserve = preserve;
  }

  /// Copies a source of any type to exactly `target`.
  void copy(Source found, Target target) {
    FileStatus source = found.status();
    switch (source.type()) {
      case REGULAR ->
          job.file(
              TransferJob.named(source.path(), target), source.size(), () -> file(found, target));
      case SYMBOLIC_LINK ->
          job.link(TransferJob.named(source.path(), target), () -> link(source, target));
      case DIRECTORY -> job.descend(() -> directory(found, target));
      case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
          job.link(TransferJob.named(source.path(), target), () -> special(source, target));
    }
  }

  private void directory(Source found, Target target) throws IOException {
    FileStatus source = found.status();
    if (!job.options().recursive()) {
      throw CommandException.of(source.path() + ": is a directory (use -r)");
    }
    if (reflink && job.options().wholeTrees() && cloned(found, target)) {
      return;
    }
    // Through a symbolic link, the destination may be inside the source, causing endless recursion.
    if (found.directory().isPresent() && is(source, top, target)) {
      throw CommandException.of(source.path() + ": skipped because it is the destination directory");
    }
    int mode = files.attributes().modeAlone(source);
    Optional<Instant> mtime = preserve ? Optional.of(source.mtime()) : Optional.empty();
    FileStatus made = new NewDirectory(target, mode, mtime).make(job, files);
    if (is(source, made.inode(), target)) {
      throw sameFile(source, target);
    }
    if (found.directory().isEmpty()) {
      top = made.inode();
    }
    for (FileStatus entry : files.list(found.pinned())) {
      if (job.stopped()) {
        return;
      }
      if (!job.options().excludes(entry.name())) {
        copy(found.entry(entry), target.entry(made, entry.name()));
      }
    }
  }

  /// Tries to clone the whole tree in one server operation. Returns false if the caller should
  /// instead clone each entry, which also identifies any entry that fails.
  private boolean cloned(Source source, Target target) throws IOException {
    try {
      job.tree(files.cloneTree(source.pinned(), target.pinned(), preserve));
      return true;
    } catch (SkerryException e) {
      if (ONE_BY_ONE.contains(e.errorCode())) {
        return false;
      }
      throw e;
    }
  }

  private FileStatus make(FileStatus source, Target target, OverwritePolicy.Making make)
      throws IOException {
    boolean force = job.options().force();
    // The target may be an alias of the source, or the file that a source link points to.
    if (force && same(source, target)) {
      throw sameFile(source, target);
    }
    return OverwritePolicy.replace(files, target, force, make);
  }

  private static CommandException sameFile(FileStatus source, Target target) {
    return CommandException.of(source.path() + " and " + target + " are the same file");
  }

  /// Returns whether `file` is the given inode of the target's namespace. Inode IDs are unique only
  /// within a namespace.
  private static boolean is(FileStatus file, long inode, Target target) {
    return file.inode() == inode
        && (file.path() + '/').startsWith('/' + target.path().names().getFirst() + '/');
  }

  private boolean same(FileStatus source, Target target) throws IOException {
    Optional<FileStatus> there = target.status(files);
    if (there.isEmpty()) {
      return false;
    }
    long inode = there.get().inode();
    try {
      return is(source, inode, target)
          || (source.isSymbolicLink()
              && is(files.stat(source.path(), LinkPolicy.FOLLOW), inode, target));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        throw e;
      }
      return false; // dangling link
    }
  }

  private void link(FileStatus source, Target target) throws IOException {
    String to = source.linkTarget().orElse("");
    make(source, target, at -> files.createSymbolicLink(at, to));
  }

  private void special(FileStatus source, Target target) throws IOException {
    int mode = files.attributes().modeAlone(source);
    make(source, target, at -> files.createSpecial(at, source.type(), mode, source.device()));
  }

  private void share(Source found, Target target) throws IOException {
    FileStatus source = found.status();
    int mode = NewFile.mode(files.attributes().modeAlone(source));
    FileStatus made = make(source, target, at -> files.cloneFile(found.pinned(), at, mode));
    if (preserve) {
      target.setMtime(files, made, source.mtime());
    }
  }

  private void file(Source source, Target target) throws IOException {
    if (reflink) {
      share(source, target);
      return;
    }
    try (FileReader reader = source.open(files);
        InputStream in = reader.stream()) {
      FileStatus opened = reader.status();
      CreateOptions options =
          NewFile.options(opened.size(), job.options().force())
              .withMode(NewFile.mode(files.attributes().modeAlone(opened)));
      if (preserve) {
        options = options.withMtime(opened.mtime());
      }
      byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, reader.size() + 1)];
      new NewFile(files, target, options).write(in, buffer, job::moved);
    }
  }
}
