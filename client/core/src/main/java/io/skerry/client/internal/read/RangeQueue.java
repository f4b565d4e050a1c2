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
  private final SequentialReadDetector streak;
  private final Deque<Wanted> underWay = new ArrayDeque<>();

  private record Wanted(RangeFetch fetch, ByteBuffer target) {}

  RangeQueue(ContentReader reader, SequentialReadDetector streak) {
    this.reader = reader;
    this.streak = streak;
  }

  /// Starts reading a range within the file, waiting for earlier ranges if the pipeline is full.
  ///
  /// @param target a heap buffer; its position is not changed
  void add(long position, ByteBuffer target) throws SkerryException {
    Optional<MemoryBlockCache> memory =
        reader.context().memory().filter(any -> streak.scattered(position, target.remaining()));
    int planned = 0;
    while (planned < target.remaining()) {
      if (underWay.size() >= reader.context().parallelism()) {
        awaitFirst();
      }
      FileRange range = reader.plan(position + planned, target.remaining() - planned);
      RangeFetch fetch = RangeFetch.start(range, reader.context(), memory);
      int length = range.length();
      underWay.add(new Wanted(fetch, target.slice(target.position() + planned, length)));
      planned += length;
    }
  }

  void awaitAll() throws SkerryException {
    while (!underWay.isEmpty()) {
      awaitFirst();
    }
  }

  private void awaitFirst() throws SkerryException {
    Wanted first = underWay.remove();
    ByteBuffer target = first.target();
    first.fetch().into(target.array(), target.arrayOffset());
    PlaintextRange plain = reader.await(first.fetch(), () -> false);
    plain.copy(0, target.array(), target.arrayOffset(), plain.length());
    plain.release(reader.context().ranges());
  }

  /// Cancels the fetches in flight.
  @Override
  public void close() {
    underWay.forEach(wanted -> wanted.fetch().cancel());
  }
}
