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
    job.runInline(() -> dispatch(source, target));
  }

  private void dispatch(Path source, Target target) throws IOException {
    LocalEntry entry = LocalEntry.of(source);
    switch (entry.kind()) {
      case REGULAR ->
          job.submitFile(
              TransferJob.label(source, target), entry.size(), () -> copyFile(entry, target));
      case LINK -> job.submitLink(TransferJob.label(source, target), () -> copyLink(entry, target));
      case DIRECTORY -> job.descend(() -> copyDirectory(entry, target));
      default -> job.reportError(source + ": a " + entry.kind().label() + " cannot be uploaded");
    }
  }

  private void copyDirectory(LocalEntry entry, Target target) throws IOException {
    if (!job.options().recursive()) {
      throw CommandException.of(entry.path() + ": is a directory (use -r)");
    }
    FileStatus created =
        new NewDirectory(target, entry.mode(), Optional.of(entry.mtime())).create(job, files);
    copyEntries(entry.path(), target, created);
  }

  /// Copies the entries of a local directory into the remote directory at `target`.
  void copyEntries(Path directory, Target target, FileStatus remoteDirectory) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (job.isStopped()) {
          return;
        }
        Optional<String> name = LocalEntry.name(entry);
        if (name.filter(job.options()::excludes).isPresent()) {
          continue;
        }
        if (name.isPresent()) {
          copy(entry, target.entry(remoteDirectory, name.get()));
        } else {
          job.reportError(entry + ": file name is not valid UTF-8");
        }
      }
    }
  }

  private void copyLink(LocalEntry entry, Target target) throws IOException {
    String linkTarget = Files.readSymbolicLink(entry.path()).toString();
    boolean force = job.options().force();
    FileStatus created =
        OverwritePolicy.replace(
            files, target, force, path -> files.createSymbolicLink(path, linkTarget));
    target.setMtime(files, created, entry.mtime());
  }

  /// Uploads a stream of unknown length.
  void stream(InputStream in, Target target) {
    job.submitFile(
        TransferJob.label("-", target),
        0,
        () ->
            store(
                in,
                new byte[BUFFER_BYTES],
                target,
                NewFile.options(Long.MAX_VALUE, job.options().force())));
  }

  private void copyFile(LocalEntry entry, Target target) throws IOException {
    CreateOptions options =
        NewFile.options(entry.size(), job.options().force())
            .withMode(NewFile.withoutSetId(entry.mode()))
            .withMtime(entry.mtime());
    byte[] buffer = new byte[(int) Math.min(BUFFER_BYTES, entry.size() + 1)];
    try (InputStream in = Files.newInputStream(entry.path(), LinkOption.NOFOLLOW_LINKS)) {
      long bytesRead = store(in, buffer, target, options);
      checkUnchanged(entry, bytesRead);
    }
  }

  private long store(InputStream in, byte[] buffer, Target target, CreateOptions options)
      throws IOException {
    return new NewFile(files, target, options).write(in, buffer, job::countBytes);
  }

  private void checkUnchanged(LocalEntry before, long bytesRead) throws IOException {
    LocalEntry after = LocalEntry.of(before.path());
    if (bytesRead != before.size() || !after.mtime().equals(before.mtime())) {
      throw CommandException.of(before.path() + ": changed during the upload; upload it again");
    }
  }
}
