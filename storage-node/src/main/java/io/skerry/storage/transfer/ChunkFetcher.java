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
  private final CorruptReplicas damaged;
  private final StalledStreamMonitor stalls;
  private final ShardRebuilder maker;
  private final SourceLatencies distances = new SourceLatencies();
  private final Semaphore rebuilds = new Semaphore(MAX_REBUILDS, true);

  /// @param networkNanos the part of the fetch's duration caused by link latency
  public record Fetched(ChunkRecord chunk, long lineNanos) {}

  /// @param stalls aborts a stalled source so that the next one is tried
  public ChunkFetcher(
      ChunkStore store,
      PeerChannels channels,
      TrafficCounters counters,
      CorruptReplicas damaged,
      StalledStreamMonitor stalls) {
    this.damaged = damaged;
    this.stalls = stalls;
    this.store = store;
    this.channels = channels;
    this.counters = counters;
    this.maker = new ShardRebuilder(channels, stalls);
  }

  /// Returns once the chunk is durable on this node.
  ///
  /// @throws ChunkRefusedException if no source can provide it
  public Fetched fetch(ReplicationTask given) {
    ReplicationTask order = holdsOther(given) ? given.replacing() : given;
    Optional<ChunkRecord> good = order.replace() ? undamaged(order) : present(order);
    if (good.isPresent()) {
      return new Fetched(good.get(), 0);
    }
    List<String> reasons = new ArrayList<>();
    for (ReplicationTask.Source source :
        channels.silent().last(order.sources(), ReplicationTask.Source::name)) {
      try {
        if (order.replace() && occupied(order)) {
          makeRoom(order, source);
        }
        ChunkRecord chunk = from(source, order, frames -> store(order, frames));
        counters.chunksFetched().increment();
        return new Fetched(chunk, distances.lineNanos(source.name(), order.length()));
      } catch (StatusRuntimeException | ChunkRefusedException | IllegalArgumentException e) {
        reasons.add(source.name() + ": " + ErrorTrailer.reason(e));
      }
    }
    if (order.rebuild().isPresent()) {
      try {
        return new Fetched(rebuilt(order, order.rebuild().get()), 0);
      } catch (ChunkRefusedException e) {
        reasons.add(e.getMessage());
      }
    }
    throw new ChunkRefusedException(
        ErrorCode.CHUNK_NOT_FOUND, "no source could provide " + order.key() + ": " + reasons);
  }

  /// Returns whether the local replica differs from the committed chunk, as happens if a writer
  /// sends different data to each member. Anti-entropy would not notice, because it skips replicas
  /// recorded as missing.
  private boolean holdsOther(ReplicationTask order) {
    return holds(order, chunk -> !chunk.same(order.length(), order.checksum()));
  }

  private Optional<ChunkRecord> present(ReplicationTask order) {
    Optional<ChunkRecord> present =
        store.find(order.key()).filter(chunk -> chunk.same(order.length(), order.checksum()));
    if (present.isPresent() && damaged.known(order.key())) {
      // The corruption is being reported, and the leader will schedule a replacement.
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, order.key() + " exists on this node but is corrupt");
    }
    return present;
  }

  /// Returns the local replica if it matches the task and passes full verification.
  private Optional<ChunkRecord> undamaged(ReplicationTask order) {
    if (damaged.known(order.key())) {
      return Optional.empty();
    }
    try {
      Optional<ChunkRecord> present =
          store.find(order.key()).filter(it -> it.same(order.length(), order.checksum()));
      present.ifPresent(chunk -> ChunkVerification.verify(store, chunk));
      return present;
    } catch (ChunkRefusedException e) {
      if (e.code() != ErrorCode.CHECKSUM_MISMATCH) {
        throw e;
      }
      damaged.add(order.key());
      return Optional.empty();
    }
  }

  /// Returns whether this node has a replica under the task's key, intact or not.
  public boolean occupied(ReplicationTask order) {
    return holds(order, chunk -> true);
  }

  /// Also returns true if the local replica's row is corrupt.
  private boolean holds(ReplicationTask order, Predicate<ChunkRecord> such) {
    try {
      return store.find(order.key()).filter(such).isPresent();
    } catch (ChunkRefusedException e) {
      if (e.code() != ErrorCode.CHECKSUM_MISMATCH) {
        throw e;
      }
      return true;
    }
  }

  private ChunkRecord rebuilt(ReplicationTask order, ReplicationTask.Rebuild from) {
    try {
      rebuilds.acquire(); // bounded, because running rebuilds have deadlines
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e);
    }
    try {
      return made(order, maker.make(order, from));
    } finally {
      rebuilds.release();
    }
  }

  /// Stores a rebuilt shard. Deleting a bad local replica first is safe because a verified one is
  /// in memory (P6).
  private ChunkRecord made(ReplicationTask order, ShardRebuilder.Made shard) {
    if (order.replace() && occupied(order)) {
      drop(order, "rebuilt from shards", shard.blocks().size());
    }
    try (ChunkWrite write = store.restore(order.key(), shard.blockBytes(), order.epoch())) {
      shard.blocks().forEach(write::append);
      ChunkRecord chunk = write.encrypt(order.length(), order.checksum()).join();
      counters.chunksFetched().increment();
      return chunk;
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  /// Deletes the local replica, but only after verifying the source's entire replica (P6).
  private void makeRoom(ReplicationTask order, ReplicationTask.Source source) {
    drop(order, source.name(), from(source, order, frames -> shown(order, frames)));
  }

  private void drop(ReplicationTask order, String source, int blocks) {
    log.atWarn()
        .addKeyValue("chunk", order.key())
        .addKeyValue("source", source)
        .addKeyValue("blocks", blocks)
        .log("deleting bad replica before replacement");
    try {
      var _ = store.delete(order.key()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  /// Reads and validates a whole chunk without storing it.
  ///
  /// @return the number of blocks
  /// @throws ChunkRefusedException if it does not match the task
  private static int shown(ReplicationTask order, Iterator<BulkMessage<ReadFrame>> frames) {
    BulkMessage<ReadFrame> frame = first(order, frames);
    IncomingChunkValidator assembly = new IncomingChunkValidator(frame.envelope().getBlockBytes());
    int blocks = accepted(assembly, frame).size();
    while (frames.hasNext()) {
      blocks += accepted(assembly, frames.next()).size();
    }
    assembly.finish(order.length(), order.checksum());
    return blocks;
  }

  private <T> T from(
      ReplicationTask.Source source,
      ReplicationTask order,
      Function<Iterator<BulkMessage<ReadFrame>>, T> use) {
    long asked = System.nanoTime();
    try (SourceFrames frames = SourceFrames.open(order, source, channels, stalls)) {
      if (frames.hasNext()) {
        distances.answered(source.name(), System.nanoTime() - asked);
      }
      return use.apply(frames);
    }
  }

  /// Reads the first frame and checks its chunk length and checksum against the task.
  private static BulkMessage<ReadFrame> first(
      ReplicationTask order, Iterator<BulkMessage<ReadFrame>> frames) {
    if (!frames.hasNext()) {
      throw different(order, "no data");
    }
    BulkMessage<ReadFrame> begin = frames.next();
    ReadFrame first = begin.envelope();
    if (first.getChunkLength() != order.length() || first.getChunkChecksum() != order.checksum()) {
      throw different(order, "a different length or checksum");
    }
    return begin;
  }

  private ChunkRecord store(ReplicationTask order, Iterator<BulkMessage<ReadFrame>> frames) {
    BulkMessage<ReadFrame> begin = first(order, frames);
    ReadFrame first = begin.envelope();
    IncomingChunkValidator assembly = new IncomingChunkValidator(first.getBlockBytes());
    try (ChunkWrite write = store.restore(order.key(), first.getBlockBytes(), order.epoch())) {
      append(assembly, write, begin);
      while (frames.hasNext()) {
        append(assembly, write, frames.next());
      }
      assembly.finish(order.length(), order.checksum());
      return write.encrypt(order.length(), order.checksum()).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ChunkRefusedException refusal ? refusal : e;
    }
  }

  private static void append(
      IncomingChunkValidator assembly, ChunkWrite write, BulkMessage<ReadFrame> frame) {
    accepted(assembly, frame).forEach(write::append);
    frame.run().ifPresent(BulkMethods::release);
  }

  private static List<EncryptedBlock> accepted(
      IncomingChunkValidator assembly, BulkMessage<ReadFrame> frame) {
    return frame.payloadBytes() == 0
        ? List.of() // an empty chunk has one frame without blocks
        : assembly.accept(ChunkMessages.run(frame.run().orElseThrow()));
  }

  static ChunkRefusedException different(ReplicationTask order, String what) {
    return new ChunkRefusedException(
        ErrorCode.CHECKSUM_MISMATCH, "the source returned " + what + " for " + order.key());
  }
}
