package io.skerry.client.data;

import io.grpc.ClientCall;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import io.skerry.transport.marshal.BulkMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The lines to one storage node that wait for a read (ADR 0118). Safe from any thread; no line is
/// called with the lock held.
final class ReadLines {
  /// Who reads only a little opens no call that stays.
  static final int READS_BEFORE = 16;

  /// Half of what a stream's window always has left: no answer needs a second round trip.
  private static final int READ_BYTES_MAX = 512 << 10;

  /// They count among the 128 calls that a node allows a connection.
  private static final int IDLE_MAX = 32;

  /// A node without lines may have been upgraded by then.
  private static final long WITHOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// The one that was used last comes first, so that those too many are left to end.
  private final Deque<ReadLine> idle = new ArrayDeque<>();

  private int reads;
  private long withoutUntil = System.nanoTime();

  /// Sends the request of a short read on a line that has nothing else to do.
  ///
  /// @param opening makes the call of a new line
  /// @return empty if the read has to make a call of its own
  Optional<ReadLine> ask(
      ReadAttempt read, Supplier<ClientCall<ReadRequest, BulkMessage<ReadFrame>>> opening) {
    if (read.request().sealedBytes() > READ_BYTES_MAX || !worthwhile()) {
      return Optional.empty();
    }
    for (Optional<ReadLine> line = poll(); line.isPresent(); line = poll()) {
      if (line.get().tryAsk(read)) {
        return line;
      }
    }
    return Optional.of(ReadLine.open(opening.get(), this, read));
  }

  private synchronized boolean worthwhile() {
    if (reads < READS_BEFORE) {
      reads++;
      return false;
    }
    return System.nanoTime() - withoutUntil >= 0;
  }

  private synchronized Optional<ReadLine> poll() {
    return Optional.ofNullable(idle.poll());
  }

  /// Takes a line whose read is answered, unless enough wait.
  synchronized boolean tryKeep(ReadLine line) {
    return idle.size() < IDLE_MAX && idle.offerFirst(line);
  }

  synchronized void ended(ReadLine line) {
    idle.remove(line);
  }

  /// The node is of a version that has no lines.
  synchronized void unknownToNode() {
    withoutUntil = System.nanoTime() + WITHOUT_NANOS;
  }
}
