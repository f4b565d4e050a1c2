package io.skerry.client.internal.read;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.blockcache.DiskBlockCache;
import io.skerry.client.internal.blockcache.MemoryBlockCache;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.crypto.ChunkCipher;
import io.skerry.client.internal.crypto.InlineBlocks;
import io.skerry.client.internal.crypto.PlaintextBlocks;
import io.skerry.client.internal.crypto.PlaintextRange;
import io.skerry.client.internal.crypto.UnreadableBlockException;
import io.skerry.client.internal.layout.BlockRequest;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.client.internal.layout.ExtentPage.PlacedExtent;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.CoalescedRead;
import io.skerry.client.internal.storage.CorruptionReport;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.ReadAttempt;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.marshal.ArrayPool;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMethods;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Fetches and decrypts one file range, from a cache or from the first replica that returns
/// authentic blocks.
public final class RangeFetch {
  private static final BlockRequest NOBODY = new BlockRequest(List.of(), 0, 0, 0);

  private final FileRange range;
  private final StorageNodeTracker nodes;
  private final ArrayPool arrays;
  private final BlockRequest request;

  /// Empty if the cache is disabled or the range is inline or a hole.
  private final Optional<DiskBlockCache> cache;

  private final Optional<MemoryBlockCache> memory;

  /// The blocks found in either cache.
  private final List<BlockRun> kept;

  private final boolean inMemory;

  /// The request shared with adjacent ranges, if any.
  private final Optional<CoalescedRead> joint;

  private final List<String> failures = new ArrayList<>();
  private volatile HedgedRead race;
  private volatile boolean cancelled;

  /// The caller's destination buffer, if set.
  private Optional<PlaintextRange> target = Optional.empty();

  private RangeFetch(
      FileRange range,
      DataContext context,
      Optional<MemoryBlockCache> memory,
      Optional<CoalescedRead> joint) {
    this.range = range;
    this.joint = joint;
    this.nodes = context.nodes();
    this.arrays = context.ranges();
    boolean stored = range.extent().isPresent() && range.run().placed().inline().isEmpty();
    this.cache = stored ? context.kept() : Optional.empty();
    this.memory = stored ? memory : Optional.empty();
    this.request = range.extent().isPresent() ? range.request() : NOBODY;
    Optional<List<BlockRun>> remembered =
        this.memory.flatMap(it -> it.read(range, request.firstBlock()));
    this.inMemory = remembered.isPresent();
    this.kept =
        remembered
            .or(() -> cache.map(it -> it.read(place(), request.firstBlock())))
            .orElse(List.of());
    this.race = HedgedRead.start(kept.isEmpty() && joint.isEmpty() ? request : NOBODY, nodes);
  }

  private DiskBlockCache.Place place() {
    PlacedExtent run = range.run();
    return new DiskBlockCache.Place(
        run.placed().chunk(), range.firstBlock(), range.blocks(), run.blockBytes());
  }

  /// Starts the fetch without blocking.
  public static RangeFetch start(FileRange range, DataContext context) {
    return start(range, context, Optional.empty());
  }

  /// Starts a fetch that uses and populates the memory cache.
  static RangeFetch start(FileRange range, DataContext context, Optional<MemoryBlockCache> memory) {
    return new RangeFetch(range, context, memory, Optional.empty());
  }

  /// Returns the fetch for one range of a coalesced read. Requires the disk cache to be disabled.
  /// Cancelling any of the ranges cancels the whole request.
  static RangeFetch within(CoalescedRead joint, FileRange range, DataContext context) {
    return new RangeFetch(range, context, Optional.empty(), Optional.of(joint));
  }

  /// Decrypts directly into this buffer if the range is block-aligned. The buffer may be
  /// overwritten even if the fetch fails.
  void into(byte[] bytes, int offset) {
    target = Optional.of(PlaintextRange.inPlace(bytes, offset, range.length()));
  }

  FileRange range() {
    return range;
  }

  /// Waits for the plaintext, trying every replica.
  ///
  /// @return empty if all failed; see [#failures]
  public Optional<PlaintextRange> plain() throws UnreadableBlockException, InterruptedException {
    if (range.extent().isEmpty()) {
      return Optional.of(PlaintextRange.zeros(range.length()));
    }
    Optional<InlineBlocks> inline = range.run().placed().inline();
    if (inline.isPresent()) {
      return open(inline.get());
    }
    if (joint.isPresent()) {
      return ofJoint(joint.get());
    }
    if (!kept.isEmpty()) {
      Optional<PlaintextRange> plain = open(kept);
      if (plain.isPresent()) {
        return plain;
      }
      cache.ifPresent(it -> it.forget(range.run().placed().chunk()));
      askNodes();
    }
    return range.run().placed().coded().isPresent() ? ofShards() : ofMembers();
  }

  private Optional<PlaintextRange> ofJoint(CoalescedRead call)
      throws UnreadableBlockException, InterruptedException {
    Optional<ChunkReplica> sender = call.sender();
    if (sender.isEmpty()) {
      failures.addAll(call.failures());
      return Optional.empty();
    }
    Optional<List<BlockRun>> frames = call.take(range);
    Optional<PlaintextRange> plain =
        frames.isPresent() ? opened(frames.get(), sender.get()) : Optional.empty();
    if (plain.isPresent()) {
      return plain;
    }
    call.giveUp();
    askNodes();
    return ofMembers();
  }

  /// Falls back to a separate request after cached or coalesced blocks proved unusable.
  private void askNodes() {
    race = HedgedRead.start(request, nodes);
    if (cancelled) {
      race.cancel();
    }
  }

  /// Reads a shard, reconstructing it from the others if it is slow or unreadable.
  private Optional<PlaintextRange> ofShards()
      throws UnreadableBlockException, InterruptedException {
    long since = System.nanoTime();
    Optional<PlaintextRange> plain = opened(race.nextUnlessSlow(since));
    if (plain.isPresent() || race.cancelled()) {
      return plain;
    }
    plain = recovered();
    if (plain.isPresent()) {
      return plain;
    }
    boolean overtaken = race.decided();
    plain = ofMembers();
    return plain.isEmpty() && overtaken ? recovered() : plain;
  }

  private Optional<PlaintextRange> recovered()
      throws UnreadableBlockException, InterruptedException {
    Optional<PlaintextRange> plain =
        new ShardReconstruction(range, race, nodes, failures).read(made -> open(List.of(made)));
    if (plain.isPresent()) {
      race.won();
    }
    return plain;
  }

  private Optional<PlaintextRange> ofMembers()
      throws UnreadableBlockException, InterruptedException {
    long since = System.nanoTime();
    for (var ended = race.next(since); ended.isPresent(); ended = race.next(since)) {
      Optional<PlaintextRange> plain = opened(ended);
      if (plain.isPresent()) {
        return plain;
      }
    }
    return Optional.empty();
  }

  /// Decrypts the blocks of a finished attempt; empty if it failed or they are corrupt.
  private Optional<PlaintextRange> opened(Optional<ReadAttempt> ended)
      throws UnreadableBlockException {
    if (ended.isPresent()) {
      ReadAttempt attempt = ended.get();
      Optional<List<BlockRun>> frames = attempt.frames();
      if (frames.isEmpty()) {
        failures.add(attempt.failure());
      } else {
        Optional<PlaintextRange> opened = opened(frames.get(), attempt.member());
        if (opened.isPresent()) {
          race.wonBy(attempt);
          return opened;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<PlaintextRange> opened(List<BlockRun> frames, ChunkReplica sender)
      throws UnreadableBlockException {
    Optional<PlaintextRange> opened = open(frames);
    if (opened.isEmpty()) {
      failures.add(sender.name() + ": returned corrupt blocks");
      nodes.failed(sender);
      CorruptionReport.send(sender, nodes);
    } else if (cache.isEmpty()) {
      frames.forEach(BulkMethods::release);
    }
    return opened;
  }

  /// Decrypts inline data.
  private Optional<PlaintextRange> open(InlineBlocks inline) throws UnreadableBlockException {
    PlacedExtent run = range.run();
    ChunkCipher cipher = run.key().cipher(run.placed().chunk());
    int first = range.firstBlock();
    Optional<byte[]> plain =
        inline.open(cipher, run.chunkLength(), run.blockBytes(), first, first + range.blocks());
    if (plain.isEmpty()) {
      failures.add("the metadata server returned corrupt inline data");
    }
    return plain.map(bytes -> PlaintextRange.of(bytes, range.skip(), range.length()));
  }

  /// Validates and decrypts all blocks; empty if any is invalid.
  private Optional<PlaintextRange> open(List<BlockRun> frames) throws UnreadableBlockException {
    PlacedExtent run = range.run();
    ChunkCipher cipher = run.key().cipher(run.placed().chunk());
    boolean whole = range.skip() == 0 && range.length() == plainBytes(run);
    PlaintextRange plain =
        target
            .filter(room -> whole)
            .orElseGet(
                () ->
                    PlaintextRange.of(arrays.take(plainBytes(run)), range.skip(), range.length()));
    PlaintextBlocks blocks = plain.blocks(cipher);
    int expected = range.firstBlock();
    int end = expected + range.blocks();
    int shift = expected - request.firstBlock();
    List<ByteBuffer> encrypted = new ArrayList<>(range.blocks());
    for (BlockRun frame : frames) {
      if (frame.firstBlock() + shift != expected || frame.blocks() > end - expected) {
        return Optional.empty();
      }
      int from = frame.offset();
      for (int i = 0; i < frame.blocks(); i++) {
        int bytes = BlockLayout.plainBytes(run.chunkLength(), run.blockBytes(), expected);
        int size = frame.measured() ? frame.length(i) : bytes + BlockLayout.TAG_BYTES;
        if (!BlockLayout.possible(size, bytes) || size > frame.offset() + frame.length() - from) {
          return Optional.empty();
        }
        ByteBuffer block = ByteBuffer.wrap(frame.bytes(), from, size);
        encrypted.add(block.duplicate());
        if (!blocks.add(expected, block, bytes)) {
          return Optional.empty();
        }
        from += size;
        expected++;
      }
    }
    if (expected != end) {
      return Optional.empty();
    }
    boolean fetched = !frames.equals(kept);
    if (fetched) {
      cache.ifPresent(it -> it.keep(place(), encrypted));
    }
    if (fetched || !inMemory) {
      memory.ifPresent(it -> it.keep(range, encrypted));
    }
    return Optional.of(plain);
  }

  /// Returns the plaintext length of the blocks that the range touches.
  private int plainBytes(PlacedExtent run) {
    long from = (long) range.firstBlock() * run.blockBytes();
    long to = from + (long) range.blocks() * run.blockBytes();
    return (int) (Math.min(to, run.chunkLength()) - from);
  }

  /// Returns the error from each replica.
  public String failures() {
    return failures.isEmpty() ? "no known replica" : String.join("; ", failures);
  }

  SkerryException unreadable(RemotePath path) {
    long last = range.position() + range.length() - 1;
    String bytes = "bytes " + range.position() + " to " + last;
    return new SkerryException(
        ErrorCode.UNAVAILABLE,
        path.toString(),
        path + ": no replica of " + bytes + " can be read (" + failures() + ')');
  }

  /// Cancels the fetch; a waiting thread gets an empty result.
  public void cancel() {
    cancelled = true;
    race.cancel();
    joint.ifPresent(CoalescedRead::cancel);
  }
}
