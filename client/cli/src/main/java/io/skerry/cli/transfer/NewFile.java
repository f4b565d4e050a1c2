package io.skerry.cli.transfer;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/// Writes one remote file for a transfer, and aborts the write on failure.
record NewFile(FileSystem files, Target target, CreateOptions options) {
  /// Largest file that is uploaded before checking whether the target exists.
  private static final long SMALL_BYTES = 1 << 20;

  private static final int SET_ID = 06000;

  /// Clears setuid and setgid. The caller owns the copy, so these bits would run another user's
  /// program with the caller's privileges.
  static int withoutSetId(int original) {
    return original & ~SET_ID;
  }

  static CreateOptions options(long size, boolean force) {
    CreateOptions options = CreateOptions.defaults();
    if (force) {
      // An attacker may have planted a link to a file that only the caller can write.
      return options.overwriting().withoutFollowing();
    }
    return size <= SMALL_BYTES ? options.creatingOnCommit() : options;
  }

  /// Writes the whole stream to the file.
  ///
  /// @param progress receives the byte count of each write
  /// @return the number of bytes written
  long write(InputStream in, byte[] buffer, LongConsumer progress) throws IOException {
    try {
      FileWriter writer = open();
      long total = 0;
      try {
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
          writer.write(buffer, 0, n);
          progress.accept(n);
          total += n;
        }
      } catch (IOException | RuntimeException e) {
        writer.abort();
        throw e;
      }
      writer.close();
      return total;
    } catch (SkerryException e) {
      throw e.errorCode() == ErrorCode.ALREADY_EXISTS
          ? OverwritePolicy.alreadyExists(target.toString())
          : e;
    }
  }

  /// Opens the target. When overwriting, replaces a symbolic link instead of following it.
  private FileWriter open() throws SkerryException {
    try {
      return files.create(target.pinned(), options);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.SYMBOLIC_LINK_LOOP || !options.mayExist()) {
        throw e;
      }
      files.delete(target.pinned());
      return files.create(target.pinned(), options);
    }
  }
}
