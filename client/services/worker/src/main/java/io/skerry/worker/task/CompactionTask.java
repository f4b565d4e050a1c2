package io.skerry.worker.task;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.layout.ExtentPage;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.path.StartInode;
import io.skerry.client.internal.read.RangeFetch;
import io.skerry.client.internal.write.ChunkPreallocator;
import io.skerry.client.internal.write.PendingChunk;
import io.skerry.proto.rpc.CompactTask;
import io.skerry.proto.rpc.Extent;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.ReplaceExtentsRequest;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/// Rewrites a range of a file as a single chunk, using the client's read and write paths with the
/// keys and capabilities in the task. Buffers at most one chunk.
final class CompactionTask {
  private static final long MEMORY_WAIT_MILLIS = 10_000;

  /// Each small extent needs its own request, so several run in parallel.
  private static final int MAX_CONCURRENT_READS = 16;

  private final DataContext context;
  private final CompactTask task;
  private final RemotePath path;
  private final long start;
  private final long end;

  CompactionTask(DataContext context, CompactTask task) throws SkerryException {
    this.context = context;
    this.task = task;
    OpenFileReply content = task.getSource();
    StartInode inode = new StartInode(content.getAttributes().getInode());
    this.path = new RemotePath(task.getNamespace(), List.of(), Optional.of(inode));
    if (content.getExtentsCount() == 0 || task.getTarget().getKeysCount() != 1) {
      throw taskFailure("the server sent a compaction task without extents or a key");
    }
    Extent last = content.getExtents(content.getExtentsCount() - 1);
    this.start = content.getExtents(0).getOffset();
    this.end = last.getOffset() + last.getLength();
  }

  /// Returns the length of the range.
  long bytes() {
    return end - start;
  }

  /// Writes the new chunk durably.
  ///
  /// @return the request that commits it, without group and request ID
  ReplaceExtentsRequest write() throws SkerryException, InterruptedException {
    try {
      return request(writeChunk());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ROLE_REFUSED) {
        throw e;
      }
      // The upload failed and tried to allocate another chunk, which workers may not do.
      SkerryException failure = taskFailure("too few storage nodes accepted the data");
      failure.addSuppressed(e);
      throw failure;
    }
  }

  private NewChunk writeChunk() throws SkerryException, InterruptedException {
    WriteHandle handle =
        WriteHandle.preallocated(
                task.getTarget().getKeys(0),
                LocatedChunk.of(task.getTarget().getGrantsList(), task.getTarget().getNodesList()),
                task.getTarget())
            .waitingForAll(); // do not reduce redundancy; latency is unimportant
    ChunkPreallocator preallocator = new ChunkPreallocator(context, path, handle);
    PendingChunk chunk = new PendingChunk(context, path, handle, preallocator, start);
    boolean complete = false;
    try {
      copyTo(chunk);
      if (task.getSource().getAttributes().getSize() <= handle.inlineBytes()) {
        chunk.endInline();
      }
      complete = true;
    } finally {
      if (!complete) {
        chunk.abandon();
      }
    }
    return chunk.awaitStored();
  }

  private ReplaceExtentsRequest request(NewChunk chunk) {
    return ReplaceExtentsRequest.newBuilder()
        .setNamespace(task.getNamespace())
        .setInode(task.getSource().getAttributes().getInode())
        .addAllExtents(task.getSource().getExtentsList())
        .setKey(task.getTarget().getKeys(0).getId())
        .setChunk(chunk)
        .build();
  }

  private void copyTo(PendingChunk chunk) throws SkerryException, InterruptedException {
    ExtentPage page = ExtentPage.of(path, task.getSource(), start);
    byte[] buffer = new byte[(int) Math.min(bytes(), FileRange.MAX_BYTES)];
    Deque<RangeFetch> fetches = new ArrayDeque<>();
    try {
      long planned = start;
      for (long done = start; done < end; ) {
        while (planned < end && fetches.size() < MAX_CONCURRENT_READS) {
          FileRange range = FileRange.plan(page, planned, end - planned);
          fetches.add(RangeFetch.start(range, context));
          planned += range.length();
        }
        RangeFetch fetch = fetches.remove();
        PlaintextRange plaintext = read(fetch);
        plaintext.copy(0, buffer, 0, plaintext.length());
        append(chunk, buffer, plaintext.length());
        done += plaintext.length();
        plaintext.release(context.ranges());
      }
    } finally {
      fetches.forEach(RangeFetch::cancel);
    }
  }

  private PlaintextRange read(RangeFetch fetch) throws SkerryException, InterruptedException {
    try {
      return fetch
          .awaitPlaintext()
          .orElseThrow(() -> taskFailure("no replica is readable (" + fetch.failures() + ')'));
    } catch (UnreadableBlockException e) {
      throw path.failure(e.code(), String.valueOf(e.getMessage()), e);
    }
  }

  private void append(PendingChunk chunk, byte[] bytes, int count)
      throws SkerryException, InterruptedException {
    for (int offset = 0; offset < count; ) {
      if (chunk.isFull() && !(chunk.canGrow() && chunk.growFullyWithin(MEMORY_WAIT_MILLIS))) {
        throw taskFailure("not enough memory for a chunk of " + bytes() + " bytes");
      }
      offset += chunk.append(bytes, offset, count - offset);
    }
  }

  private SkerryException taskFailure(String reason) {
    return path.failure(ErrorCode.UNAVAILABLE, reason);
  }
}
