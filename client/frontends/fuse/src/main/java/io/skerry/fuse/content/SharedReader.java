package io.skerry.fuse.content;

import io.skerry.client.FileReader;
import java.util.concurrent.atomic.AtomicInteger;

/// A reference-counted reader. While it is open, its lease is renewed and the metadata service
/// retains the chunks of its version.
final class SharedReader {
  private final FileReader reader;
  private final AtomicInteger refCount = new AtomicInteger(1);

  /// Starts with a reference count of one.
  SharedReader(FileReader reader) {
    this.reader = reader;
  }

  /// Adds a reference. The caller must ensure that the count cannot reach zero concurrently.
  FileReader retain() {
    refCount.incrementAndGet();
    return reader;
  }

  void release() {
    if (refCount.decrementAndGet() == 0) {
      reader.close();
    }
  }
}
