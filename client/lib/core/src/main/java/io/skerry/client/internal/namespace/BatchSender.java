package io.skerry.client.internal.namespace;

import io.skerry.client.CreateOutcome;
import io.skerry.client.DataRun;
import io.skerry.client.EntryAttributes;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.rpc.CallFailedException;
import io.skerry.proto.rpc.ApplyBatchReply;
import io.skerry.proto.rpc.ApplyBatchRequest;
import io.skerry.proto.rpc.BatchEntry;
import io.skerry.proto.rpc.BatchResult;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.NewChunk;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkSalt;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Sends the entries of one bulk operation in order, in requests of bounded size. After a request
/// fails as a whole, the namespace's remaining entries fail immediately instead of each waiting for
/// a timeout. Not thread-safe.
public final class BatchSender {
  /// The server's limit per request.
  public static final int MAX_ENTRIES = 256;

  /// The server charges larger requests at a multiple of their size.
  private static final int MAX_REQUEST_BYTES = 512 << 10;

  /// Above the size of any valid entry, and below the server's limit for a request.
  private static final int MAX_ENTRY_BYTES = 4 << 20;

  private final MetadataCalls calls;
  private final Predicate<ErrorCode> repeated;
  private final Deque<Queued> queue = new ArrayDeque<>();
  private final Map<String, SkerryException> failures = new HashMap<>();
  private int queuedBytes;

  private record Queued(RemotePath path, BatchEntry entry, Consumer<CreateOutcome> callback) {}

  public BatchSender(MetadataCalls calls) {
    this(calls, code -> code == ErrorCode.NOT_INLINE);
  }

  /// @param repeated selects the errors after which the caller repeats an entry. They are also
  ///   reported to all later entries, which are not executed.
  public BatchSender(MetadataCalls calls, Predicate<ErrorCode> repeated) {
    this.repeated = repeated;
    this.calls = calls;
  }

  /// Returns an entry that sets these attributes.
  public static BatchEntry.Builder entry(RemotePath path, EntryAttributes attributes)
      throws SkerryException {
    return BatchEntry.newBuilder()
        .setFile(path.reference())
        .setAttributes(EntryAttributesMapper.message(path, attributes));
  }

  /// Queues an entry, first sending the earlier ones if it cannot share their request.
  ///
  /// @param callback receives the outcome
  public void add(RemotePath path, BatchEntry entry, Consumer<CreateOutcome> callback)
      throws SkerryException {
    int bytes = entry.getSerializedSize();
    if (bytes > MAX_ENTRY_BYTES) {
      throw SkerryException.of(ErrorCode.TOO_BIG, path.toString());
    }
    if (!queue.isEmpty() && !fits(path, bytes)) {
      flush();
    }
    queue.add(new Queued(path, entry, callback));
    queuedBytes += bytes;
  }

  /// A request has one fencing token, so a file that is addressed by inode shares it with no other.
  private boolean fits(RemotePath path, int bytes) {
    RemotePath first = queue.element().path();
    return queue.size() < MAX_ENTRIES
        && queuedBytes + bytes <= MAX_REQUEST_BYTES
        && first.namespace().equals(path.namespace())
        && first.inodeId().equals(path.inodeId());
  }

  /// Sends all queued entries and reports their outcomes.
  public void flush() {
    while (!queue.isEmpty()) {
      RemotePath first = queue.element().path();
      try {
        requireUsable(first);
        send(first);
      } catch (SkerryException e) {
        queue.remove().callback().accept(new CreateOutcome.Failed(e));
      }
    }
    queuedBytes = 0;
  }

  /// Fails if the thread is interrupted or an earlier request for the namespace has failed.
  public void requireUsable(RemotePath path) throws SkerryException {
    if (Thread.currentThread().isInterrupted()) {
      throw path.failure(ErrorCode.UNAVAILABLE, "interrupted");
    }
    SkerryException earlier = failures.get(path.namespace());
    if (earlier != null) {
      throw notSent(path, earlier);
    }
  }

  /// Accepts entries again after an error that the caller repeats.
  public void resume(String namespace) {
    failures.remove(namespace);
  }

  private void send(RemotePath first) {
    ApplyBatchRequest.Builder request = ApplyBatchRequest.newBuilder();
    queue.forEach(queued -> request.addEntries(queued.entry()));
    try {
      ApplyBatchReply reply =
          calls.mutate(
              first, NamespaceServiceGrpc.getApplyBatchMethod(), id -> request.setId(id).build());
      if (reply.getResultsCount() == 0 || reply.getResultsCount() > queue.size()) {
        throw first.failure(ErrorCode.INTERNAL, "the server returned the wrong number of results");
      }
      for (BatchResult result : reply.getResultsList()) {
        Queued queued = queue.remove();
        queued.callback().accept(outcome(queued.path(), queued.entry(), result));
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.LOCK_LOST) {
        failures.put(first.namespace(), e);
      }
      queue.forEach(it -> it.callback().accept(new CreateOutcome.Failed(forPath(it.path(), e))));
      queue.clear();
    }
  }

  private CreateOutcome outcome(RemotePath path, BatchEntry entry, BatchResult result) {
    if (!result.hasError()) {
      // A new file has version 1, or 2 with data.
      long version =
          entry.hasData() && !entry.getOverwrite()
              ? 1 + Math.min(1, entry.getData().getChunksCount())
              : result.getAttributes().getVersion();
      return new CreateOutcome.Created(
          FileStatusMapper.written(path, result.getAttributes(), version),
          entry.getData().getChunksList().stream()
              .sorted(Comparator.comparingLong(NewChunk::getOffset))
              .map(BatchSender::run)
              .toList());
    }
    ErrorCode code = ErrorCode.ofNumber(result.getError().getCode());
    SkerryException failure =
        new CallFailedException(code, result.getError().getMessage(), /* mayHaveRun= */ false)
            .forPath(path.toString());
    if (repeated.test(code)) {
      failures.put(path.namespace(), failure);
    }
    return new CreateOutcome.Failed(failure);
  }

  /// The chunks of an entry are whole and leave no gaps.
  private static DataRun run(NewChunk chunk) {
    return new DataRun(
        chunk.getLength(),
        Optional.of(new ChunkId(chunk.getChunk().getHigh(), chunk.getChunk().getLow())),
        ChunkSalt.fromBytes(chunk.getSalt().toByteArray()),
        0,
        chunk.getLength());
  }

  /// Returns the failure of an entry that was not sent because of `cause`. Its outcome is known,
  /// even if that of the cause is not.
  public static SkerryException notSent(RemotePath path, SkerryException cause) {
    return cause.errorCode() == ErrorCode.OUTCOME_UNKNOWN
        ? path.failure(ErrorCode.UNAVAILABLE, ErrorCode.UNAVAILABLE.text(), cause)
        : forPath(path, cause);
  }

  private static SkerryException forPath(RemotePath path, SkerryException cause) {

    return path.failure(cause.errorCode(), cause.reason(), cause);
  }
}
