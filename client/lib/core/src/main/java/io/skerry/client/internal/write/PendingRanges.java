package io.skerry.client.internal.write;

import io.skerry.proto.rpc.ExtendStagedFileReply;
import io.skerry.proto.rpc.ExtendStagedFileRequest;
import io.skerry.proto.rpc.StagedRange;
import java.util.ArrayDeque;
import java.util.Deque;

/// The ranges of one source file that a staged file has yet to clone. Not thread-safe.
final class PendingRanges {
  /// The server's limit per request.
  private static final int MAX_RANGES = 256;

  private final Deque<StagedRange> ranges = new ArrayDeque<>();

  /// The inode that the first request found, and that later ones must find; 0 until then.
  private long inode;

  /// Queues a range, merging it with the previous one if they are adjacent in both files.
  ///
  /// @return whether the queue has grown
  boolean add(long position, long offset, long length) {
    StagedRange last = ranges.peekLast();
    if (last != null
        && last.getPosition() + last.getLength() == position
        && last.getOffset() + last.getLength() == offset) {
      ranges.add(ranges.removeLast().toBuilder().setLength(last.getLength() + length).build());
      return false;
    }
    ranges.add(
        StagedRange.newBuilder().setPosition(position).setOffset(offset).setLength(length).build());
    return true;
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /// Returns a request for the leading ranges.
  ExtendStagedFileRequest.Builder nextRequest() {
    return ExtendStagedFileRequest.newBuilder()
        .setSourceInode(inode)
        .addAllRanges(ranges.stream().limit(MAX_RANGES).toList());
  }

  /// Removes what the server has cloned, which may end inside a range.
  void acknowledge(ExtendStagedFileReply reply) {
    inode = reply.getSourceInode();
    while (!ranges.isEmpty() && ranges.element().getPosition() <= reply.getEnd()) {
      StagedRange first = ranges.remove();
      long done = reply.getEnd() - first.getPosition();
      if (done < first.getLength()) {
        ranges.addFirst(
            first.toBuilder()
                .setPosition(reply.getEnd())
                .setOffset(first.getOffset() + done)
                .setLength(first.getLength() - done)
                .build());
        return;
      }
    }
  }
}
