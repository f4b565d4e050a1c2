package io.skerry.fuse.content;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;

/// Errors of writing one file, each of which has cost what waited then. The last one sticks until
/// the file is opened for writing again; whoever had it open before is told all the same, as it may
/// be his bytes that are lost. One part of {@link OpenedFile}, which guards it.
final class WriteFailures {
  private Optional<SkerryException> last = Optional.empty();
  private int count;
  private boolean sticks;

  int count() {
    return count;
  }

  /// @param reason also what no call of the library is to throw
  void happened(Throwable reason) {
    last =
        Optional.of(
            reason instanceof SkerryException failure
                ? failure
                : new SkerryException(ErrorCode.INTERNAL, "", "writing failed: " + reason, reason));
    count++;
    sticks = true;
  }

  void openedAgain() {
    sticks = false;
  }

  boolean sticks() {
    return sticks;
  }

  void requireUsable() throws SkerryException {
    if (sticks) {
      throw again();
    }
  }

  /// @param known how many there had been when the caller opened the file
  void requireNoneSince(int known) throws SkerryException {
    if (count > known) {
      throw again();
    }
  }

  private SkerryException again() {
    SkerryException first = last.orElseThrow();
    return new SkerryException(
        first.errorCode(), first.path(), String.valueOf(first.getMessage()), first);
  }
}
