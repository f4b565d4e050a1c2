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
  interface Located {
    String of(Path path) throws IOException;
  }

  FSDataInputStream open(SkerryPathHandle meant, Located located) throws IOException {
    String path = located.of(meant.path());
    Optional<FSDataInputStream> found = tryOpen(path, meant);
    if (found.isEmpty() && meant.number().isPresent()) {
      long number = meant.number().getAsLong();
      found = tryOpen(HadoopExceptions.finding(() -> InodePath.of(path, number)), meant);
    }
    return found.orElseThrow(
        () -> new InvalidPathHandleException(meant + " no longer exists or has changed"));
  }

  private Optional<FSDataInputStream> tryOpen(String path, SkerryPathHandle meant)
      throws IOException {
    FSDataInputStream opened;
    try {
      opened = cluster.content().open(path, ReadPolicy.ADAPTIVE);
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
    if (opened.getWrappedStream() instanceof SkerryInputStream stream
        && meant.fits(stream.etag())) {
      return Optional.of(opened);
    }
    opened.close();
    return Optional.empty();
  }
}
