package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.proto.types.BlockLayout;
import io.skerry.transport.marshal.BlockRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads blocks and verifies their checksums without decrypting them.
public final class EncryptedBlocks {
  private final BlockRequest request;
  private final List<ByteBuffer> blocks = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  public EncryptedBlocks(BlockRequest request) {
    this.request = request;
  }

  /// Waits for the requested blocks, trying every replica.
  ///
  /// @return whether the read succeeded
  public boolean read(HedgedRead hedgedRead) throws InterruptedException {
    long since = System.nanoTime();
    for (var finished = hedgedRead.next(since);
        finished.isPresent();
        finished = hedgedRead.next(since)) {
      if (tryAccept(hedgedRead, finished.get())) {
        return true;
      }
    }
    return false;
  }

  /// Accepts a finished attempt as the winner if it returned the requested blocks intact.
  public boolean tryAccept(HedgedRead hedgedRead, ReadAttempt attempt) {
    Optional<List<BlockRun>> frames = attempt.frames();
    if (frames.isPresent() && split(frames.get())) {
      hedgedRead.finishWith(attempt);
      return true;
    }
    failures.add(
        frames.isEmpty()
            ? attempt.failure()
            : attempt.member().name() + ": returned corrupt blocks");
    return false;
  }

  /// Returns the blocks in order.
  public List<ByteBuffer> all() {
    return blocks;
  }

  /// Returns the error from each failed replica.
  public String failures() {
    return failures.isEmpty() ? "no known replica" : String.join("; ", failures);
  }

  /// Splits frames into blocks.
  ///
  /// @return whether they are intact and match the request
  private boolean split(List<BlockRun> frames) {
    blocks.clear();
    for (BlockRun frame : frames) {
      if (frame.firstBlock() != request.firstBlock() + blocks.size() || !split(frame)) {
        return false;
      }
    }
    return blocks.size() == request.blocks();
  }

  private boolean split(BlockRun frame) {
    int full = request.blockBytes() + BlockLayout.TAG_BYTES;
    int from = frame.offset();
    int end = frame.offset() + frame.length();
    for (int i = 0; i < frame.blocks(); i++) {
      int size = frame.hasLengths() ? frame.length(i) : Math.min(full, end - from);
      if (size <= 0 || size > full || size > end - from) {
        return false;
      }
      if (BlockLayout.checksum(frame.bytes(), from, size) != frame.checksum(i)) {
        return false;
      }
      blocks.add(ByteBuffer.wrap(frame.bytes(), from, size));
      from += size;
    }
    return from == end;
  }
}
