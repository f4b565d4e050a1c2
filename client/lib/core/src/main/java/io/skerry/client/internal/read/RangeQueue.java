package io.skerry.client.internal.read;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.blockcache.MemoryBlockCache;
import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.layout.FileRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// Pipelines the ranges of one positional read: fetches up to the configured parallelism and
/// decrypts in order. Not thread-safe.
final class RangeQueue implements AutoCloseable {
  private final ContentReader reader;
  private final SequentialReadDetector accessPattern;
  private final Deque<PendingRange> inFlight = new ArrayDeque<>();

  private record PendingRange(RangeFetch fetch, ByteBuffer target) {}

  RangeQueue(ContentReader reader, SequentialReadDetector accessPattern) {
    this.reader = reader;
    this.accessPattern = accessPattern;
  }

  /// Starts reading a range within the file, waiting for earlier ranges if the pipeline is full.
  ///
  /// @param target a heap buffer; its position is not changed
  void add(long position, ByteBuffer target) throws SkerryException {
    Optional<MemoryBlockCache> memoryCache =
        reader
            .context()
            .memoryCache()
            .filter(any -> accessPattern.recordAndCheckRandom(position, target.remaining()));
    int planned = 0;
    while (planned < target.remaining()) {
      if (inFlight.size() >= reader.context().parallelism()) {
        awaitFirst();
      }
      FileRange range = reader.plan(position + planned, target.remaining() - planned);
      RangeFetch fetch = RangeFetch.start(range, reader.context(), memoryCache);
      int length = range.length();
      inFlight.add(new PendingRange(fetch, target.slice(target.position() + planned, length)));
      planned += length;
    }
  }

  void awaitAll() throws SkerryException {
    while (!inFlight.isEmpty()) {
      awaitFirst();
    }
  }

  private void awaitFirst() throws SkerryException {
    PendingRange first = inFlight.remove();
    ByteBuffer target = first.target();
    first.fetch().setTarget(target.array(), target.arrayOffset());
    PlaintextRange plain = reader.await(first.fetch(), () -> false);
    plain.copy(0, target.array(), target.arrayOffset(), plain.length());
    plain.release(reader.context().ranges());
  }

  /// Cancels the fetches in flight.
  @Override
  public void close() {
    inFlight.forEach(pending -> pending.fetch().cancel());
  }
}
