package io.skerry.storage.transfer;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.transport.marshal.BulkMessage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes a [ReplicationTask]: tries each source until one delivers the expected chunk, then
/// falls back to rebuilding a shard. Blocking and thread-safe.
public final class ChunkFetcher {
  private static final Logger log = LoggerFactory.getLogger(ChunkFetcher.class);

  /// Each rebuild holds a whole shard in memory and one stream per source.
  private static final int MAX_REBUILDS = 2;

  /// Stands for reconstruction in [SourceBackoff]; not a valid node name.
  private static final String OTHER_SHARDS = "";

  private final SourceBackoff backoff = new SourceBackoff(System::nanoTime);
  private final ChunkStore store;
  private final PeerChannels channels;
  private final TrafficCounters counters;
  private final CorruptReplicas corruptReplicas;
  private final StalledStreamMonitor stalls;
  private final ShardRebuilder rebuilder;
  private final SourceLatencies latencies = new SourceLatencies();
  private final Semaphore rebuilds = new Semaphore(MAX_REBUILDS, true);

  /// @param networkNanos the part of the fetch's duration caused by link latency
  public record Fetched(ChunkRecord chunk, long networkNanos) {}

  /// @param stalls aborts a stalled source so that the next one is tried
  public ChunkFetcher(
      ChunkStore store,
      PeerChannels channels,
      TrafficCounters counters,
      CorruptReplicas corruptReplicas,
      StalledStreamMonitor stalls) {
    this.corruptReplicas = corruptReplicas;
    this.stalls = stalls;
    this.store = store;
    this.channels = channels;
    this.counters = counters;
    this.rebuilder = new ShardRebuilder(channels, stalls);
  }

  /// Returns whether every way to obtain the chunk has recently produced corrupt data, so that the
  /// task should be skipped for now.
  public boolean isDeferred(ReplicationTask task) {
    if (!dueSources(task).isEmpty() || dueRebuild(task).isPresent()) {
      return false;
    }
    boolean hasSource = !task.sources().isEmpty() || task.rebuild().isPresent();
    return corruptReplicas.isKnownCorrupt(task.key()) || (hasSource && !hasLocalReplica(task));
  }

  private List<ReplicationTask.Source> dueSources(ReplicationTask task) {
    return task.sources().stream().filter(it -> backoff.isDue(task.key(), it.name())).toList();
  }

  private Optional<ReplicationTask.Rebuild> dueRebuild(ReplicationTask task) {
    return task.rebuild().filter(_ -> backoff.isDue(task.key(), OTHER_SHARDS));
  }

  /// Returns once a replica that matches the task's digest is durable on this node.
  ///
  /// @param rejected receives the node ID of each source that sent other data
  /// @throws ChunkRefusedException if no source can provide it
  public Fetched fetch(ReplicationTask task, IntConsumer rejected) {
    Optional<ChunkRecord> existing = verifyLocalReplica(task);
    if (existing.isPresent()) {
      return new Fetched(existing.get(), 0);
    }
    List<String> reasons = new ArrayList<>();
    for (ReplicationTask.Source source :
        channels.unresponsive().prioritize(dueSources(task), ReplicationTask.Source::name)) {
      try {
        return new Fetched(
            copy(task, source), latencies.networkNanos(source.name(), task.length()));
      } catch (VerifiedRead.SourceMismatchException e) {
        counters.digestMismatches().increment();
        backoff.recordCorrupt(task.key(), source.name());
        rejected.accept(source.capability().capability().node());
        reasons.add(source.name() + ": " + e.getMessage());
      } catch (StatusRuntimeException | ChunkRefusedException | IllegalArgumentException e) {
        backOffIfCorrupt(task, source.name(), e);
        reasons.add(source.name() + ": " + ErrorTrailer.reason(e));
      }
    }
    Optional<ReplicationTask.Rebuild> plan = dueRebuild(task);
    if (plan.isPresent()) {
      try {
        return new Fetched(rebuild(task, plan.get()), 0);
      } catch (ChunkRefusedException e) {
        backOffIfCorrupt(task, OTHER_SHARDS, e);
        reasons.add(e.getMessage());
      }
    }
    throw new ChunkRefusedException(
        ErrorCode.CHUNK_NOT_FOUND, "no source could provide " + task.key() + ": " + reasons);
  }

  private void backOffIfCorrupt(ReplicationTask task, String source, RuntimeException failure) {
    Optional<ErrorCode> code =
        failure instanceof ChunkRefusedException refusal
            ? Optional.of(refusal.code())
            : ErrorTrailer.detail(failure).map(it -> ErrorCode.ofNumber(it.getCode()));
    if (code.equals(Optional.of(ErrorCode.CHECKSUM_MISMATCH))) {
      backoff.recordCorrupt(task.key(), source);
    }
  }

  /// Returns the local replica if it matches the task, and records it as corrupt if not. Its
  /// checksums prove nothing, because it may have come from a relay.
  private Optional<ChunkRecord> verifyLocalReplica(ReplicationTask task) {
    if (corruptReplicas.isKnownCorrupt(task.key()) || !hasLocalReplica(task)) {
      return Optional.empty();
    }
    Optional<ChunkRecord> verified = store.findVerified(task);
    if (verified.isEmpty() && corruptReplicas.add(task.key())) {
      counters.digestMismatches().increment();
      log.atError()
          .addKeyValue("chunk", task.key())
          .log("replica does not match the committed digest");
    }
    return verified;
  }

  /// Returns whether this node has a replica under the task's key, intact or not.
  public boolean hasLocalReplica(ReplicationTask task) {
    try {
      return store.find(task.key()).isPresent();
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return true;
    }
  }

  private ChunkRecord rebuild(ReplicationTask task, ReplicationTask.Rebuild plan) {
    try {
      rebuilds.acquire(); // bounded, because running rebuilds have deadlines
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e);
    }
    try {
      return storeRebuilt(task, rebuilder.rebuild(task, plan));
    } finally {
      rebuilds.release();
    }
  }

  /// Stores a rebuilt shard. Deleting a bad local replica first is safe because a verified one is
  /// in memory (P6).
  private ChunkRecord storeRebuilt(ReplicationTask task, ShardRebuilder.RebuiltShard shard) {
    if (hasLocalReplica(task)) {
      drop(task, "rebuilt from shards", shard.blocks().size());
    }
    try (ChunkWrite write = store.restore(task.key(), shard.blockBytes(), task.epoch())) {
      shard.blocks().forEach(write::append);
      ChunkRecord chunk = write.commit(task.length(), task.checksum()).join();
      counters.chunksFetched().increment();
      return chunk;
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  /// Deletes a local replica only after verifying the source's entire replica (P6). The local one
  /// is checked again, because the source may send other data the second time.
  private ChunkRecord copy(ReplicationTask task, ReplicationTask.Source source) {
    if (hasLocalReplica(task)) {
      int blocks =
          readFrom(source, task, frames -> new VerifiedRead(task, frames).forEachBlock(_ -> {}));
      Optional<ChunkRecord> intact = store.findVerified(task);
      if (intact.isPresent()) {
        return intact.get();
      }
      drop(task, source.name(), blocks);
    }
    ChunkRecord chunk =
        readFrom(source, task, frames -> store(task, new VerifiedRead(task, frames)));
    counters.chunksFetched().increment();
    return chunk;
  }

  private void drop(ReplicationTask task, String source, int blocks) {
    log.atWarn()
        .addKeyValue("chunk", task.key())
        .addKeyValue("source", source)
        .addKeyValue("blocks", blocks)
        .log("deleting bad replica before replacement");
    try {
      var _ = store.delete(task.key()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  private <T> T readFrom(
      ReplicationTask.Source source,
      ReplicationTask task,
      Function<Iterator<BulkMessage<ReadFrame>>, T> consumer) {
    long startNanos = System.nanoTime();
    try (SourceFrames frames = new SourceFrames(task, source, channels, stalls)) {
      if (frames.hasNext()) {
        latencies.record(source.name(), System.nanoTime() - startNanos);
      }
      return consumer.apply(frames);
    }
  }

  private ChunkRecord store(ReplicationTask task, VerifiedRead read) {
    try (ChunkWrite write = store.restore(task.key(), read.blockBytes(), task.epoch())) {
      write.expectLength(task.length());
      read.forEachBlock(write::append);
      return write.commit(task.length(), task.checksum()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  static List<EncryptedBlock> validate(
      IncomingChunkValidator validator, BulkMessage<ReadFrame> frame) {
    return frame.payloadBytes() == 0
        ? List.of() // an empty chunk has one frame without blocks
        : validator.accept(ChunkMessages.run(frame.run().orElseThrow()));
  }

  static ChunkRefusedException mismatch(ReplicationTask task, String actual) {
    return new ChunkRefusedException(
        ErrorCode.CHECKSUM_MISMATCH, "the source returned " + actual + " for " + task.key());
  }
}
