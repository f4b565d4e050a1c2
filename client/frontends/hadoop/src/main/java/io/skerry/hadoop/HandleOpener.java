package io.skerry.hadoop;

import io.skerry.client.spi.InodePath;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.InvalidPathHandleException;

/// Opens a file by path handle. Tries the recorded path first, then the inode ID if the handle
/// allows the file to have moved.
final class HandleOpener {
  private HandleOpener() {}

  /// @param path the handle's path as a cluster path
  static FSDataInputStream open(StreamFactory streams, SkerryPathHandle handle, String path)
      throws IOException {
    Optional<FSDataInputStream> found = tryOpen(streams, path, handle);
    if (found.isEmpty() && handle.inode().isPresent()) {
      long inode = handle.inode().getAsLong();
      found = tryOpen(streams, HadoopExceptions.call(() -> InodePath.of(path, inode)), handle);
    }
    return found.orElseThrow(
        () -> new InvalidPathHandleException(handle + " no longer exists or has changed"));
  }

  private static Optional<FSDataInputStream> tryOpen(
      StreamFactory streams, String path, SkerryPathHandle handle) throws IOException {
    FSDataInputStream opened;
    try {
      opened = streams.open(path, ReadPolicy.ADAPTIVE);
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
    if (opened.getWrappedStream() instanceof SkerryInputStream stream
        && handle.matches(stream.etag())) {
      return Optional.of(opened);
    }
    opened.close();
    return Optional.empty();
  }
}
