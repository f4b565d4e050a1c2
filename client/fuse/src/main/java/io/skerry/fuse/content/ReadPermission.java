package io.skerry.fuse.content;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.TimeUnit;

/// The right of who has opened a descriptor to read on. An open file is read as the user who opened
/// it last, whom alone the service then judges; so it is asked about the others here (P5).
public final class ReadPermission {
  private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final OpenedFile file;
  private final FileSystem as;
  private volatile long judgedNanos = System.nanoTime();

  /// @param as who has just opened it
  public ReadPermission(OpenedFile file, FileSystem as) {
    this.file = file;
    this.as = as;
  }

  /// @throws SkerryException if he may read it no longer, or nobody can tell
  public void require() throws SkerryException {
    long now = System.nanoTime();
    if (now - judgedNanos < TRUSTED_NANOS
        || file.access(/* toWrite= */ false).orElseThrow().files() == as) {
      return;
    }
    try {
      as.open(file.byNumber(as).orElseThrow()).close();
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.STALE) { // what is gone gets nothing new
        throw e;
      }
    }
    judgedNanos = now;
  }
}
