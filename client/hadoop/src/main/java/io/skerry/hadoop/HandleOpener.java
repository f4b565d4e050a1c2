package io.skerry.hadoop;

import io.skerry.client.spi.InodePath;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.apache.hadoop.fs.Path;

/// Opens a file by path handle. Tries the recorded path first, then the inode ID if the handle
/// allows the file to have moved.
final class HandleOpener {
  private final ClusterContext cluster;

  HandleOpener(ClusterContext cluster) {
    this.cluster = cluster;
  }

  /// Converts a Hadoop path to a cluster path for reading.
  interface PathResolver {
    String resolve(Path path) throws IOException;
  }

  FSDataInputStream open(SkerryPathHandle handle, PathResolver resolver) throws IOException {
    String path = resolver.resolve(handle.path());
    Optional<FSDataInputStream> found = tryOpen(path, handle);
    if (found.isEmpty() && handle.inode().isPresent()) {
      long inode = handle.inode().getAsLong();
      found = tryOpen(HadoopExceptions.call(() -> InodePath.of(path, inode)), handle);
    }
    return found.orElseThrow(
        () -> new InvalidPathHandleException(handle + " no longer exists or has changed"));
  }

  private Optional<FSDataInputStream> tryOpen(String path, SkerryPathHandle handle)
      throws IOException {
    FSDataInputStream opened;
    try {
      opened = cluster.streams().open(path, ReadPolicy.ADAPTIVE);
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
