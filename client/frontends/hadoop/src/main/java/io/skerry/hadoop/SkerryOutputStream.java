package io.skerry.hadoop;

import io.skerry.client.FileWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;
import org.apache.hadoop.fs.FSExceptionMessages;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.statistics.IOStatistics;
import org.apache.hadoop.fs.statistics.IOStatisticsSource;
import org.apache.hadoop.fs.statistics.StoreStatisticNames;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsBinding;
import org.apache.hadoop.fs.statistics.impl.IOStatisticsStore;

/// Writes a file. Both `hflush` and `hsync` commit, making the data durable, visible to other
/// clients and included in the file size. `flush` is a no-op, even after `close`.
final class SkerryOutputStream extends OutputStream
    implements Syncable, StreamCapabilities, IOStatisticsSource {
  /// Referenced so that garbage collection does not close its connection while the stream is open.
  private final SkerryFileSystem owner;

  private final FileWriter writer;
  private final IOStatisticsStore counters =
      IOStatisticsBinding.iostatisticsStore()
          .withCounters(
              StreamStatisticNames.STREAM_WRITE_BYTES,
              StoreStatisticNames.OP_HFLUSH,
              StoreStatisticNames.OP_HSYNC)
          .build();
  private volatile boolean closed;

  SkerryOutputStream(SkerryFileSystem owner, FileWriter writer) {
    this.owner = owner;
    this.writer = writer;
  }

  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException(owner.getUri() + ": " + FSExceptionMessages.STREAM_IS_CLOSED);
    }
  }

  @Override
  public void write(int b) throws IOException {
    requireOpen();
    HadoopExceptions.run(() -> writer.write(b));
    counters.incrementCounter(StreamStatisticNames.STREAM_WRITE_BYTES);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    requireOpen();
    HadoopExceptions.run(() -> writer.write(bytes, offset, length));
    counters.incrementCounter(StreamStatisticNames.STREAM_WRITE_BYTES, length);
  }

  @Override
  public void hflush() throws IOException {
    requireOpen();
    counters.incrementCounter(StoreStatisticNames.OP_HFLUSH);
    commit();
  }

  @Override
  public void hsync() throws IOException {
    requireOpen();
    counters.incrementCounter(StoreStatisticNames.OP_HSYNC);
    commit();
  }

  private void commit() throws IOException {
    HadoopExceptions.run(writer::sync);
    owner.streamsToCommit().add(this);
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      owner.streamsToCommit().remove(this);
      HadoopExceptions.run(writer::close);
    }
  }

  /// Reports HFLUSH as well as HSYNC, although Hadoop has deprecated the former capability.
  @Override
  @SuppressWarnings("deprecation")
  public boolean hasCapability(String capability) {
    return switch (capability.toLowerCase(Locale.ROOT)) {
      case StreamCapabilities.HFLUSH, StreamCapabilities.HSYNC, StreamCapabilities.IOSTATISTICS ->
          true;
      default -> false;
    };
  }

  @Override
  public IOStatistics getIOStatistics() {
    return counters;
  }

  @Override
  public String toString() {
    return "output stream for " + owner.getUri() + ' ' + counters;
  }
}
