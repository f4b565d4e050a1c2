package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.transport.marshal.BlockRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// One request for consecutive ranges of a chunk (ADR 0022). The ranges must take their blocks in
/// order, on one thread at a time; any thread may cancel.
public final class CoalescedRead {
  private final HedgedRead hedgedRead;
  private final Deque<BlockRun> frames = new ArrayDeque<>();
  private final List<String> failures = new ArrayList<>();
  private Optional<ChunkReplica> sender = Optional.empty();
  private boolean discarded;

  /// Sends the request without blocking.
  ///
  /// @param ranges a result of [FileRange#withFollowing]
  public CoalescedRead(List<FileRange> ranges, StorageNodeTracker nodes) {
    BlockRequest first = ranges.get(0).request();
    int blocks = ranges.stream().mapToInt(FileRange::blocks).sum();
    this.hedgedRead =
        HedgedRead.start(
            new BlockRequest(first.members(), first.firstBlock(), blocks, first.blockBytes()),
            nodes);
  }

  /// Waits for a complete response and returns the replica that sent it.
  ///
  /// @return empty if all replicas failed; see [#failures]
  public Optional<ChunkReplica> awaitSender() throws InterruptedException {
    long since = System.nanoTime();
    while (sender.isEmpty()) {
      Optional<ReadAttempt> finished = hedgedRead.next(since);
      if (finished.isEmpty()) {
        break;
      }
      ReadAttempt attempt = finished.get();
      if (attempt.frames().map(frames::addAll).isPresent()) {
        sender = Optional.of(attempt.member());
        hedgedRead.finishWith(attempt);
      } else {
        failures.add(attempt.failure());
      }
    }
    return sender;
  }

  /// Returns the error from each failed replica.
  public List<String> failures() {
    return failures;
  }

  /// See [HedgedRead#hasStoreFailed].
  public boolean hasStoreFailed() {
    return hedgedRead.hasStoreFailed();
  }

  /// Returns the unverified blocks of the next range.
  ///
  /// @return empty if the range must be requested separately
  public Optional<List<BlockRun>> take(FileRange range) {
    int end = range.firstBlock() + range.blocks();
    List<BlockRun> rangeFrames = new ArrayList<>();
    while (!frames.isEmpty() && frames.element().firstBlock() < end) {
      BlockRun frame = frames.remove();
      rangeFrames.add(frame);
      if (frame.blocks() > end - frame.firstBlock()) {
        // the protocol lets a frame span ranges, though current nodes never do this
        discard();
      }
    }
    return discarded ? Optional.empty() : Optional.of(rangeFrames);
  }

  /// Discards the rest of the response.
  public void discard() {
    discarded = true;
    frames.clear();
  }

  /// Cancels the request; a waiting thread gets an empty result.
  public void cancel() {
    hedgedRead.cancel();
  }
}
