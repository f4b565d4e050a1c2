package io.skerry.fuse.content;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.TimeUnit;

/// Periodically rechecks that the user that opened a handle may still read the file. Reads run as
/// the latest opener, so the metadata service would otherwise check only that user (P5).
public final class ReadPermission {
  private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final OpenedFile file;
  private final FileSystem as;
  private volatile long judgedNanos = System.nanoTime();

  /// @param userFiles view of the user that has just opened the file
  public ReadPermission(OpenedFile file, FileSystem as) {
    this.file = file;
    this.as = as;
  }

  /// @throws SkerryException if read permission was revoked or cannot be verified
  public void require() throws SkerryException {
    long now = System.nanoTime();
    if (now - judgedNanos < TRUSTED_NANOS
        || file.access(/* toWrite= */ false).orElseThrow().files() == as) {
      return;
    }
    try {
      as.open(file.byNumber(as).orElseThrow()).close();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) { // a deleted file receives no new data
        throw e;
      }
    }
    judgedNanos = now;
  }
}
