package io.skerry.fuse.content;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Tracks a file's write errors, each of which discarded the uncommitted data. The last error is
/// sticky until the file is reopened for writing. Handles opened before the error still report it
/// afterwards, since the lost data may be theirs. Guarded by the owning {@link OpenedFile}.
final class WriteFailures {
  private Optional<SkerryException> last = Optional.empty();
  private int count;
  private boolean sticky;

  int count() {
    return count;
  }

  /// @param reason the error; anything other than a {@link SkerryException} is reported as INTERNAL
  void recordFailure(Throwable reason) {
    last =
        Optional.of(
            reason instanceof SkerryException failure
                ? failure
                : new SkerryException(ErrorCode.INTERNAL, "", "write failed: " + reason, reason));
    count++;
    sticky = true;
  }

  void clearStickyError() {
    sticky = false;
  }

  boolean hasStickyError() {
    return sticky;
  }

  void requireUsable() throws SkerryException {
    if (sticky) {
      throw lastError();
    }
  }

  /// @param countAtOpen the failure count when the caller opened the file
  void requireNoneSince(int countAtOpen) throws SkerryException {
    if (count > countAtOpen) {
      throw lastError();
    }
  }

  private SkerryException lastError() {
    SkerryException cause = last.orElseThrow();
    return cause.withSuffix("");
  }
}
