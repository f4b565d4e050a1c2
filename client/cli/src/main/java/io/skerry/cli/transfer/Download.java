package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.proto.types.Name;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Copies remote files and trees to the local disk. Each file is renamed into place once complete.
final class Download {
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final int OWNER_ALL = 0700;
  private static final int OTHERS_WRITE = 022;

  // Keep incomplete files and directories private, so that other users cannot read them or plant
  // entries. The final mode is set on completion.
  private static final FileAttribute<?> PRIVATE_FILE = permissions("rw-------");
  private static final FileAttribute<?> PRIVATE_DIRECTORY = permissions("rwx------");
  private static final Set<StandardOpenOption> CREATE_OPTIONS =
      Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

  private final TransferJob job;
  private final FileSystem files;

  Download(TransferJob job, FileSystem files) {
    this.job = job;
    this.files = files;
  }

  private static FileAttribute<?> permissions(String text) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
  }

  /// Copies a source of any type to exactly `target`.
  void copy(Source remote, Path target) {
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
          job.runInline(
              () -> {
                throw CommandException.of(source.path() + ": cannot download a special file");
              });
    }
  }

  private void copyDirectory(Source remote, Path target) throws IOException {
    FileStatus source = remote.status();
    if (!job.options().recursive()) {
      throw CommandException.of(source.path() + ": is a directory (use -r)");
    }
    makeDirectory(source, target);
    job.countDirectory();
    for (FileStatus entry : files.list(remote.pinned())) {
      if (job.isStopped()) {
        return;
      }
      if (job.options().excludes(entry.name())) {
        continue;
      }
      if (Name.validate(entry.name()).isPresent()) {
        job.reportError(entry.path() + ": not a valid local file name");
      } else {
        copy(remote.entry(entry), target.resolve(entry.name()));
      }
    }
  }

  private void makeDirectory(FileStatus source, Path target) throws IOException {
    // Do not follow links: an earlier download may have created one with an untrusted target.
    if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    int mode = files.attributes().modeWithoutAcl(source);
    Files.createDirectory(target, PRIVATE_DIRECTORY);
    Files.setAttribute(target, "unix:mode", (mode & ~OTHERS_WRITE) | OWNER_ALL);
    job.atEnd(() -> LocalEntry.setAttributes(target, mode, source.mtime(), false));
  }

  private void copyLink(FileStatus source, Path target) throws IOException {
    checkOverwrite(target);
    Path linkTarget = Path.of(source.linkTarget().orElse(""));
    Path temporary = temporary(target);
    Files.createSymbolicLink(temporary, linkTarget);
    try {
      LocalEntry.setAttributes(temporary, source.mode(), source.mtime(), true);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void copyFile(Source source, Path target) throws IOException {
    checkOverwrite(target);
    Path temporary = temporary(target);
    try (FileReader reader = source.open(files);
        InputStream in = reader.stream()) {
      FileStatus opened = reader.status();
      try (OutputStream out =
          Channels.newOutputStream(Files.newByteChannel(temporary, CREATE_OPTIONS, PRIVATE_FILE))) {
        copyData(opened, in, out);
      }
      int mode = NewFile.withoutSetId(files.attributes().modeWithoutAcl(opened));
      LocalEntry.setAttributes(temporary, mode, opened.mtime(), false);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private void copyData(FileStatus source, InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, source.size() + 1)];
    long total = 0;
    for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
      out.write(buffer, 0, n);
      job.countBytes(n);
      total += n;
    }
    if (total != source.size()) {
      throw CommandException.of(
          source.path()
              + ": unexpected end of file after "
              + total
              + " of "
              + source.size()
              + " bytes");
    }
  }

  private void checkOverwrite(Path target) throws IOException {
    if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandException.of(target + ": Is a directory");
    }
    if (!job.options().force() && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw OverwritePolicy.alreadyExists(target.toString());
    }
  }

  /// Returns a temporary path in the target's directory, so that the rename is atomic.
  private static Path temporary(Path target) {
    String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
    return Optional.ofNullable(target.getParent())
        .orElseGet(() -> Path.of(""))
        .resolve(".skerry-" + random);
  }
}
