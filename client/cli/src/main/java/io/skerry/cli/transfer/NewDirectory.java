package io.skerry.cli.transfer;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import java.time.Instant;
import java.util.Optional;

/// Creates a remote directory for a transfer, keeping it fully accessible to its owner until it is
/// populated. As with `cp -r`, an existing directory keeps its mode and times.
///
/// @param mtime the modification time to set, or empty to leave it unchanged
record NewDirectory(Target target, int mode, Optional<Instant> mtime) {
  private static final int OWNER_ALL = 0700;

  /// Returns the status of the new or existing directory.
  FileStatus create(TransferJob job, FileSystem files) throws SkerryException {
    FileStatus directory = createOrStat(job, files);
    job.countDirectory();
    return directory;
  }

  private FileStatus createOrStat(TransferJob job, FileSystem files) throws SkerryException {
    FileStatus created;
    try {
      created = files.createDirectory(target.pinned(), mode | OWNER_ALL);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
      return target.status(files).filter(FileStatus::isDirectory).orElseThrow(() -> e);
    }
    mtime.ifPresent(time -> job.afterFiles(() -> target.setMtime(files, created, time)));
    if ((mode | OWNER_ALL) != mode) {
      job.atEnd(() -> files.setMode(PinnedPath.of(created), mode));
    }
    return created;
  }
}
