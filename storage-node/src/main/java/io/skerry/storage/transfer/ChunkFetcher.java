package io.skerry.storage.transfer;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.EncryptedBlock;
import io.skerry.storage.chunk.IncomingChunkValidator;
import io.skerry.storage.chunk.ReplicationTask;
import io.skerry.storage.codec.ChunkMessages;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.marshal.BulkMethods;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes a [ReplicationTask]: tries each source until one delivers the expected chunk, then
/// falls back to rebuilding a shard. Blocking and thread-safe.
public final class ChunkFetcher {
  private static final Logger log = LoggerFactory.getLogger(ChunkFetcher.class);

  /// Each rebuild holds a whole shard in memory and one stream per source.
  private static final int MAX_REBUILDS = 2;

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

  /// Returns once the chunk is durable on this node.
  ///
  /// @throws ChunkRefusedException if no source can provide it
  public Fetched fetch(ReplicationTask assigned) {
    ReplicationTask task = hasMismatchingReplica(assigned) ? assigned.replacing() : assigned;
    Optional<ChunkRecord> existing = task.replace() ? findVerified(task) : findMatching(task);
    if (existing.isPresent()) {
      return new Fetched(existing.get(), 0);
    }
    List<String> reasons = new ArrayList<>();
    for (ReplicationTask.Source source :
        channels.unresponsive().prioritize(task.sources(), ReplicationTask.Source::name)) {
      try {
        if (task.replace() && hasLocalReplica(task)) {
          verifySourceAndDrop(task, source);
        }
        ChunkRecord chunk = readFrom(source, task, frames -> store(task, frames));
        counters.chunksFetched().increment();
        return new Fetched(chunk, latencies.networkNanos(source.name(), task.length()));
      } catch (StatusRuntimeException | ChunkRefusedException | IllegalArgumentException e) {
        reasons.add(source.name() + ": " + ErrorTrailer.reason(e));
      }
    }
    if (task.rebuild().isPresent()) {
      try {
        return new Fetched(rebuild(task, task.rebuild().get()), 0);
      } catch (ChunkRefusedException e) {
        reasons.add(e.getMessage());
      }
    }
    throw new ChunkRefusedException(
        ErrorCode.CHUNK_NOT_FOUND, "no source could provide " + task.key() + ": " + reasons);
  }

  /// Returns whether the local replica differs from the committed chunk, as happens if a writer
  /// sends different data to each member. Anti-entropy would not notice, because it skips replicas
  /// recorded as missing.
  private boolean hasMismatchingReplica(ReplicationTask task) {
    return hasReplica(task, chunk -> !chunk.matches(task.length(), task.checksum()));
  }

  private Optional<ChunkRecord> findMatching(ReplicationTask task) {
    Optional<ChunkRecord> present =
        store.find(task.key()).filter(chunk -> chunk.matches(task.length(), task.checksum()));
    if (present.isPresent() && corruptReplicas.isKnownCorrupt(task.key())) {
      // The corruption is being reported, and the leader will schedule a replacement.
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, task.key() + " exists on this node but is corrupt");
    }
    return present;
  }

  /// Returns the local replica if it matches the task and passes full verification.
  private Optional<ChunkRecord> findVerified(ReplicationTask task) {
    if (corruptReplicas.isKnownCorrupt(task.key())) {
      return Optional.empty();
    }
    try {
      Optional<ChunkRecord> present =
          store.find(task.key()).filter(it -> it.matches(task.length(), task.checksum()));
      present.ifPresent(chunk -> ChunkVerification.verify(store, chunk));
      return present;
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      corruptReplicas.add(task.key());
      return Optional.empty();
    }
  }

  /// Returns whether this node has a replica under the task's key, intact or not.
  public boolean hasLocalReplica(ReplicationTask task) {
    return hasReplica(task, chunk -> true);
  }

  /// Also returns true if the local replica's row is corrupt.
  private boolean hasReplica(ReplicationTask task, Predicate<ChunkRecord> condition) {
    try {
      return store.find(task.key()).filter(condition).isPresent();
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
    if (task.replace() && hasLocalReplica(task)) {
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

  /// Deletes the local replica, but only after verifying the source's entire replica (P6).
  private void verifySourceAndDrop(ReplicationTask task, ReplicationTask.Source source) {
    drop(task, source.name(), readFrom(source, task, frames -> verifyFrames(task, frames)));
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

  /// Reads and validates a whole chunk without storing it.
  ///
  /// @return the number of blocks
  /// @throws ChunkRefusedException if it does not match the task
  private static int verifyFrames(ReplicationTask task, Iterator<BulkMessage<ReadFrame>> frames) {
    BulkMessage<ReadFrame> frame = readFirstFrame(task, frames);
    IncomingChunkValidator validator = new IncomingChunkValidator(frame.envelope().getBlockBytes());
    int blocks = validate(validator, frame).size();
    while (frames.hasNext()) {
      blocks += validate(validator, frames.next()).size();
    }
    validator.finish(task.length(), task.checksum());
    return blocks;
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

  /// Reads the first frame and checks its chunk length and checksum against the task.
  private static BulkMessage<ReadFrame> readFirstFrame(
      ReplicationTask task, Iterator<BulkMessage<ReadFrame>> frames) {
    if (!frames.hasNext()) {
      throw mismatch(task, "no data");
    }
    BulkMessage<ReadFrame> firstFrame = frames.next();
    ReadFrame header = firstFrame.envelope();
    if (header.getChunkLength() != task.length() || header.getChunkChecksum() != task.checksum()) {
      throw mismatch(task, "a different length or checksum");
    }
    return firstFrame;
  }

  private ChunkRecord store(ReplicationTask task, Iterator<BulkMessage<ReadFrame>> frames) {
    BulkMessage<ReadFrame> firstFrame = readFirstFrame(task, frames);
    ReadFrame header = firstFrame.envelope();
    IncomingChunkValidator validator = new IncomingChunkValidator(header.getBlockBytes());
    try (ChunkWrite write = store.restore(task.key(), header.getBlockBytes(), task.epoch())) {
      append(validator, write, firstFrame);
      while (frames.hasNext()) {
        append(validator, write, frames.next());
      }
      validator.finish(task.length(), task.checksum());
      return write.commit(task.length(), task.checksum()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  private static void append(
      IncomingChunkValidator validator, ChunkWrite write, BulkMessage<ReadFrame> frame) {
    validate(validator, frame).forEach(write::append);
    frame.run().ifPresent(BulkMethods::release);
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
