package io.skerry.fuse.content;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.TimeUnit;

/// Periodically rechecks that the user that opened a handle may still read the file. Reads run as
/// the latest opener, so the metadata service would otherwise check only that user (P5).
public final class ReadPermission {
  private static final long RECHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final OpenedFile file;
  private final FileSystem userFiles;
  private volatile long lastCheckNanos = System.nanoTime();

  /// @param userFiles view of the user that has just opened the file
  public ReadPermission(OpenedFile file, FileSystem userFiles) {
    this.file = file;
    this.userFiles = userFiles;
  }

  /// @throws SkerryException if read permission was revoked or cannot be verified
  public void require() throws SkerryException {
    long now = System.nanoTime();
    if (now - lastCheckNanos < RECHECK_INTERVAL_NANOS
        || file.access(/* toWrite= */ false).orElseThrow().files().equals(userFiles)) {
      return;
    }
    try {
      userFiles.open(file.inodePath(userFiles).orElseThrow()).close();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) { // a deleted file receives no new data
        throw e;
      }
    }
    lastCheckNanos = now;
  }
}
