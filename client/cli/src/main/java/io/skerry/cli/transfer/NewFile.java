package io.skerry.cli.transfer;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/// How a transfer makes one file in the cluster: whole, or not at all.
record NewFile(FileSystem files, Target target, CreateOptions options) {
  /// More than that is not sent before it is known that the name is free.
  private static final long SMALL_BYTES = 1 << 20;

  private static final int SET_ID = 06000;

  /// The mode of a copy. It belongs to whoever makes it, so with set-id bits somebody else's
  /// program would run with his rights.
  static int mode(int original) {
    return original & ~SET_ID;
  }

  static CreateOptions options(long size, boolean force) {
    CreateOptions options = CreateOptions.defaults();
    if (force) {
      // Others may have put a link there, to a file that only the caller may write.
      return options.overwriting().withoutFollowing();
    }
    return size <= SMALL_BYTES ? options.appearingAtCommit() : options;
  }

  /// Stores what a stream brings until its end.
  ///
  /// @param moved is told of each piece, in bytes
  /// @return bytes written
  long write(InputStream in, byte[] buffer, LongConsumer moved) throws IOException {
    try {
      FileWriter writer = open();
      long total = 0;
      try {
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
          writer.write(buffer, 0, n);
          moved.accept(n);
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
          ? OverwritePolicy.refused(target.toString())
          : e;
    }
  }

  /// A symbolic link is replaced, like any file that is there.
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
