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

/// One call for ranges that follow each other in a chunk (ADR 0115). They take their blocks in
/// their order, on one thread at a time; any thread may cancel.
public final class CoalescedRead {
  private final HedgedRead race;
  private final Deque<BlockRun> frames = new ArrayDeque<>();
  private final List<String> failures = new ArrayList<>();
  private Optional<ChunkReplica> sender = Optional.empty();
  private boolean givenUp;

  /// Sends the request; nothing waits here.
  ///
  /// @param ranges of {@link FileRange#withFollowing}
  public CoalescedRead(List<FileRange> ranges, StorageNodeTracker nodes) {
    BlockRequest first = ranges.get(0).request();
    int blocks = ranges.stream().mapToInt(FileRange::blocks).sum();
    this.race =
        HedgedRead.start(
            new BlockRequest(first.members(), first.firstBlock(), blocks, first.blockBytes()),
            nodes);
  }

  /// Waits until a member has answered, trying all of them.
  ///
  /// @return empty when none has: see {@link #failures}
  public Optional<ChunkReplica> sender() throws InterruptedException {
    long since = System.nanoTime();
    while (sender.isEmpty()) {
      Optional<ReadAttempt> ended = race.next(since);
      if (ended.isEmpty()) {
        break;
      }
      ReadAttempt attempt = ended.get();
      if (attempt.frames().map(frames::addAll).isPresent()) {
        sender = Optional.of(attempt.member());
        race.wonBy(attempt);
      } else {
        failures.add(attempt.failure());
      }
    }
    return sender;
  }

  /// What each member said that has not answered.
  public List<String> failures() {
    return failures;
  }

  /// What the sender has sent for the next range; nothing of it is checked.
  ///
  /// @return empty when the range has to ask for itself
  public Optional<List<BlockRun>> take(FileRange range) {
    int end = range.firstBlock() + range.blocks();
    List<BlockRun> own = new ArrayList<>();
    while (!frames.isEmpty() && frames.element().firstBlock() < end) {
      BlockRun frame = frames.remove();
      own.add(frame);
      if (frame.blocks() > end - frame.firstBlock()) {
        giveUp(); // a node may cut its frames where it likes, though ours never do so
      }
    }
    return givenUp ? Optional.empty() : Optional.of(own);
  }

  /// No further range gets anything of the answer.
  public void giveUp() {
    givenUp = true;
    frames.clear();
  }

  /// Ends it; whoever waits for it goes away empty.
  public void cancel() {
    race.cancel();
  }
}
