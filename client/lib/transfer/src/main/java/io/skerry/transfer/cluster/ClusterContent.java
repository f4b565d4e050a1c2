package io.skerry.transfer.cluster;

import io.skerry.client.FileReader;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;

/// Reads one version of a cluster file through a single stream, which reads ahead.
final class ClusterContent implements Content {
  private final Entry entry;
  private final FileReader reader;
  private @Nullable InputStream stream;
  private long streamPosition;

  ClusterContent(Entry entry, FileReader reader) {
    this.entry = entry;
    this.reader = reader;
  }

  @Override
  public Entry entry() {
    return entry;
  }

  @Override
  public long nextData(long from) throws IOException {
    return reader.nextData(from);
  }

  @Override
  public long nextHole(long from) throws IOException {
    return reader.nextHole(from);
  }

  @Override
  public int read(long position, byte[] buffer, int length) throws IOException {
    if (stream != null && position < streamPosition) {
      stream.close();
      stream = null;
    }
    if (stream == null) {
      stream = reader.stream(position);
    } else {
      stream.skipNBytes(position - streamPosition);
    }
    int count = stream.readNBytes(buffer, 0, length);
    streamPosition = position + count;
    if (count < length && streamPosition < entry.size()) {
      throw new FileSystemException(entry.path(), null, "unexpected end of file");
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    try (reader) {
      if (stream != null) {
        stream.close();
      }
    }
  }
}
