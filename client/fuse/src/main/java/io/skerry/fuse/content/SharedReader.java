package io.skerry.fuse.content;

import io.skerry.client.FileReader;
import java.util.concurrent.atomic.AtomicInteger;

/// A reader that is closed with its last use. Until then the service is told of it again and again,
/// and keeps the chunks of its version.
final class SharedReader {
  private final FileReader reader;
  private final AtomicInteger uses = new AtomicInteger(1);

  /// With one use.
  SharedReader(FileReader reader) {
    this.reader = reader;
  }

  /// One more use, for who knows that another one lasts.
  FileReader retain() {
    uses.incrementAndGet();
    return reader;
  }

  void release() {
    if (uses.decrementAndGet() == 0) {
      reader.close();
    }
  }
}
