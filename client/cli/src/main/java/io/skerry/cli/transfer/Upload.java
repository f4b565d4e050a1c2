package io.skerry.cli.transfer;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/// Copies local files and trees into a cluster.
final class Upload {
  private static final int BUFFER_BYTES = 256 * 1024;

  private final TransferJob job;
  private final FileSystem files;

  Upload(TransferJob job, FileSystem files) {
    this.job = job;
    this.files = files;
  }

  /// Copies a source of any type to exactly `target`.
  void copy(Path source, Target target) {
    job.other(() -> dispatch(source, target));
  }

  private void dispatch(Path source, Target target) throws IOException {
    LocalEntry entry = LocalEntry.of(source);
    switch (entry.kind()) {
      case REGULAR ->
          job.file(TransferJob.named(source, target), entry.size(), () -> file(entry, target));
      case LINK -> job.link(TransferJob.named(source, target), () -> link(entry, target));
      case DIRECTORY -> job.descend(() -> directory(entry, target));
      default -> job.problem(source + ": a " + entry.kind().words() + " cannot be uploaded");
    }
  }

  private void directory(LocalEntry entry, Target target) throws IOException {
    if (!job.options().recursive()) {
      throw CommandException.of(entry.path() + ": is a directory (use -r)");
    }
    FileStatus made =
        new NewDirectory(target, entry.mode(), Optional.of(entry.mtime())).make(job, files);
    content(entry.path(), target, made);
  }

  /// Copies the entries of a local directory into the remote directory at `target`.
  void content(Path directory, Target target, FileStatus there) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (job.stopped()) {
          return;
        }
        Optional<String> name = LocalEntry.name(entry);
        if (name.filter(job.options()::excludes).isPresent()) {
          continue;
        }
        if (name.isPresent()) {
          copy(entry, target.entry(there, name.get()));
        } else {
          job.problem(entry + ": file name is not valid UTF-8");
        }
      }
    }
  }

  private void link(LocalEntry entry, Target target) throws IOException {
    String to = Files.readSymbolicLink(entry.path()).toString();
    boolean force = job.options().force();
    FileStatus made =
        OverwritePolicy.replace(files, target, force, at -> files.createSymbolicLink(at, to));
    target.setMtime(files, made, entry.mtime());
  }

  /// Uploads a stream of unknown length.
  void stream(InputStream in, Target target) {
    job.file(
        TransferJob.named("-", target),
        0,
        () ->
            store(
                in,
                new byte[BUFFER_BYTES],
                target,
                NewFile.options(Long.MAX_VALUE, job.options().force())));
  }

  private void file(LocalEntry entry, Target target) throws IOException {
    CreateOptions fresh =
        NewFile.options(entry.size(), job.options().force())
            .withMode(NewFile.mode(entry.mode()))
            .withMtime(entry.mtime());
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, entry.size() + 1)];
    try (InputStream in = Files.newInputStream(entry.path(), LinkOption.NOFOLLOW_LINKS)) {
      long read = store(in, buffer, target, fresh);
      checkUnchanged(entry, read);
    }
  }

  private long store(InputStream in, byte[] buffer, Target target, CreateOptions options)
      throws IOException {
    return new NewFile(files, target, options).write(in, buffer, job::moved);
  }

  private void checkUnchanged(LocalEntry before, long read) throws IOException {
    LocalEntry after = LocalEntry.of(before.path());
    if (read != before.size() || !after.mtime().equals(before.mtime())) {
      throw CommandException.of(before.path() + ": changed during the upload; upload it again");
    }
  }
}
