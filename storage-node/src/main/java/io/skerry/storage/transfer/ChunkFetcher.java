package io.skerry.storage.transfer;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.ChunkOrigin;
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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes a [ReplicationTask]: tries each source until one delivers the expected chunk, then
/// falls back to rebuilding a shard, and finally to an external store. Blocking and thread-safe.
public final class ChunkFetcher implements ReplicaFetcher {
  private static final Logger log = LoggerFactory.getLogger(ChunkFetcher.class);

  /// Each rebuild holds a whole shard in memory and one stream per source.
  private static final int MAX_REBUILDS = 2;

  /// Stands for reconstruction in [SourceBackoff]; not a valid node name.
  private static final String OTHER_SHARDS = "";

  /// Stands for the external stores in [SourceBackoff]; not a valid node name.
  private static final String STORES = "external store";

  private final SourceBackoff backoff = new SourceBackoff(System::nanoTime);
  private final ChunkStore store;
  private final PeerChannels channels;
  private final TrafficCounters counters;
  private final CorruptReplicas corruptReplicas;
  private final StalledStreamMonitor stalls;
  private final ShardRebuilder rebuilder;
  private final PackReader packs;
  private final SourceLatencies latencies = new SourceLatencies();
  private final Semaphore rebuilds = new Semaphore(MAX_REBUILDS, true);

  /// The connections to other nodes and to external stores.
  ///
  /// @param stalls aborts a stalled source so that the next one is tried
  public record Links(PeerChannels channels, StalledStreamMonitor stalls, PackReader packs) {}

  public ChunkFetcher(
      ChunkStore store, Links links, TrafficCounters counters, CorruptReplicas corruptReplicas) {
    this.corruptReplicas = corruptReplicas;
    this.stalls = links.stalls();
    this.packs = links.packs();
    this.store = store;
    this.channels = links.channels();
    this.counters = counters;
    this.rebuilder = new ShardRebuilder(channels, stalls);
  }

  @Override
  public PackReports packReports() {
    return packs.reports();
  }

  @Override
  public boolean isDeferred(ReplicationTask task) {
    if (!dueSources(task).isEmpty()
        || task.inline().isPresent()
        || dueRebuild(task).isPresent()
        || dueOrigin(task).isPresent()) {
      return false;
    }
    boolean hasSource =
        !task.sources().isEmpty() || task.rebuild().isPresent() || task.origin().isPresent();
    return corruptReplicas.isKnownCorrupt(task.key()) || (hasSource && !hasLocalReplica(task));
  }

  private List<ReplicationTask.Source> dueSources(ReplicationTask task) {
    return task.sources().stream().filter(it -> backoff.isDue(task.key(), it.name())).toList();
  }

  private Optional<ReplicationTask.Rebuild> dueRebuild(ReplicationTask task) {
    return task.rebuild()
        .filter(it -> !it.shards().isEmpty() && backoff.isDue(task.key(), OTHER_SHARDS));
  }

  private Optional<ChunkOrigin> dueOrigin(ReplicationTask task) {
    return task.origin().filter(it -> !packs.isPaused(it) && backoff.isDue(task.key(), STORES));
  }

  @Override
  public Fetched fetch(ReplicationTask task, IntConsumer rejected) {
    Optional<ChunkRecord> existing = verifyLocalReplica(task);
    if (existing.isPresent()) {
      return new Fetched(existing.get(), 0);
    }
    if (task.inline().isPresent()) {
      return new Fetched(
          copy(task, "metadata service", () -> Frames.of(task, task.inline().get())), 0);
    }
    List<String> reasons = new ArrayList<>();
    for (ReplicationTask.Source source :
        channels.unresponsive().prioritize(dueSources(task), ReplicationTask.Source::name)) {
      try {
        return new Fetched(
            copy(task, source.name(), () -> open(task, source)),
            latencies.networkNanos(source.name(), task.length()));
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
    return dueRebuild(task)
        .flatMap(plan -> fromShards(task, plan, reasons))
        .or(() -> dueOrigin(task).flatMap(origin -> fromStore(task, origin, reasons)))
        .map(chunk -> new Fetched(chunk, 0))
        .orElseThrow(() ->
            new ChunkRefusedException(
                ErrorCode.CHUNK_NOT_FOUND,
                "no source could provide " + task.key() + ": " + reasons));
  }

  private Optional<ChunkRecord> fromShards(
      ReplicationTask task, ReplicationTask.Rebuild plan, List<String> reasons) {
    try {
      return Optional.of(rebuild(task, () -> rebuilder.rebuild(task, plan)));
    } catch (ChunkRefusedException e) {
      backOffIfCorrupt(task, OTHER_SHARDS, e);
      reasons.add(e.getMessage());
      return Optional.empty();
    }
  }

  private Optional<ChunkRecord> fromStore(
      ReplicationTask task, ChunkOrigin origin, List<String> reasons) {
    try {
      return Optional.of(
          task.rebuild().isPresent()
              ? rebuild(
                  task, () -> ShardRebuilder.encode(task, task.rebuild().get(), origin, packs))
              : copy(task, STORES, () -> new PackFrames(packs, origin)));
    } catch (VerifiedRead.SourceMismatchException e) {
      counters.digestMismatches().increment();
      backoff.recordCorrupt(task.key(), STORES);
      packs.suspect(origin);
      reasons.add(packs.describe(origin) + ": " + e.getMessage());
    } catch (ChunkRefusedException e) {
      if (e.code() == ErrorCode.CHECKSUM_MISMATCH) {
        backoff.recordCorrupt(task.key(), STORES);
        packs.suspect(origin);
      }
      reasons.add(e.getMessage());
    }
    return Optional.empty();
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

  @Override
  public boolean hasLocalReplica(ReplicationTask task) {
    try {
      return store.find(task.key()).isPresent();
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return true;
    }
  }

  private ChunkRecord rebuild(ReplicationTask task, Supplier<ShardRebuilder.RebuiltShard> shard) {
    try {
      rebuilds.acquire(); // bounded, because running rebuilds have deadlines
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e);
    }
    try {
      return storeRebuilt(task, shard.get());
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
  private ChunkRecord copy(ReplicationTask task, String name, Supplier<Frames> source) {
    if (hasLocalReplica(task)) {
      int blocks = read(source, frames -> new VerifiedRead(task, frames).forEachBlock(_ -> {}));
      Optional<ChunkRecord> intact = store.findVerified(task);
      if (intact.isPresent()) {
        return intact.get();
      }
      drop(task, name, blocks);
    }
    ChunkRecord chunk = read(source, frames -> store(task, new VerifiedRead(task, frames)));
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

  private static <T> T read(Supplier<Frames> source, Function<Frames, T> consumer) {
    try (Frames frames = source.get()) {
      return consumer.apply(frames);
    }
  }

  /// Starts reading from another node and measures its latency.
  private Frames open(ReplicationTask task, ReplicationTask.Source source) {
    long startNanos = System.nanoTime();
    SourceFrames frames = new SourceFrames(task, source, channels, stalls);
    try {
      if (frames.hasNext()) {
        latencies.record(source.name(), System.nanoTime() - startNanos);
      }
      return frames;
    } catch (RuntimeException e) {
      frames.close();
      throw e;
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
