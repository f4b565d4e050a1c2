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
import io.skerry.client.internal.layout.ExtentPage.LocatedExtent;
import io.skerry.client.internal.layout.FileRange;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.CoalescedRead;
import io.skerry.client.internal.storage.CorruptionReport;
import io.skerry.client.internal.storage.HedgedRead;
import io.skerry.client.internal.storage.ReadAttempt;
import io.skerry.client.internal.storage.StorageNodeTracker;
import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.cache.BlockFiles;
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
  private static final BlockRequest NO_REQUEST = new BlockRequest(List.of(), 0, 0, 0);

  private final FileRange range;
  private final StorageNodeTracker nodes;
  private final ArrayPool arrays;
  private final BlockRequest request;

  /// Empty if the cache is disabled or the range is inline or a hole.
  private final Optional<DiskBlockCache> diskCache;

  private final Optional<MemoryBlockCache> memoryCache;

  /// The blocks found in either cache.
  private final List<BlockRun> cachedBlocks;

  private final boolean inMemory;

  /// The request shared with adjacent ranges, if any.
  private final Optional<CoalescedRead> coalesced;

  private final List<String> failures = new ArrayList<>();

  /// How many of the failures are blocks that arrived but did not authenticate.
  private int invalid;

  private volatile HedgedRead hedgedRead;
  private volatile boolean cancelled;

  /// The caller's destination buffer, if set.
  private Optional<PlaintextRange> target = Optional.empty();

  private RangeFetch(
      FileRange range,
      DataContext context,
      Optional<MemoryBlockCache> memoryCache,
      Optional<CoalescedRead> coalesced) {
    this.range = range;
    this.coalesced = coalesced;
    this.nodes = context.nodes();
    this.arrays = context.ranges();
    boolean stored = range.extent().isPresent() && range.dataExtent().located().inline().isEmpty();
    this.diskCache = stored ? context.diskCache() : Optional.empty();
    this.memoryCache = stored ? memoryCache : Optional.empty();
    this.request = range.extent().isPresent() ? range.request() : NO_REQUEST;
    Optional<List<BlockRun>> fromMemory =
        this.memoryCache.flatMap(it -> it.read(range, request.firstBlock()));
    this.inMemory = fromMemory.isPresent();
    this.cachedBlocks =
        fromMemory
            .or(() -> diskCache.map(it -> it.read(cacheRange(), request.firstBlock())))
            .orElse(List.of());
    this.hedgedRead =
        HedgedRead.start(
            cachedBlocks.isEmpty() && coalesced.isEmpty() ? request : NO_REQUEST, nodes);
  }

  private BlockFiles.BlockRange cacheRange() {
    LocatedExtent extent = range.dataExtent();
    return new BlockFiles.BlockRange(
        extent.located().chunk(), range.firstBlock(), range.blocks(), extent.blockBytes());
  }

  /// Starts the fetch without blocking.
  public static RangeFetch start(FileRange range, DataContext context) {
    return start(range, context, Optional.empty());
  }

  /// Starts a fetch that uses and populates the memory cache.
  static RangeFetch start(
      FileRange range, DataContext context, Optional<MemoryBlockCache> memoryCache) {
    return new RangeFetch(range, context, memoryCache, Optional.empty());
  }

  /// Returns the fetch for one range of a coalesced read. Requires the disk cache to be disabled.
  /// Cancelling any of the ranges cancels the whole request.
  static RangeFetch within(CoalescedRead coalesced, FileRange range, DataContext context) {
    return new RangeFetch(range, context, Optional.empty(), Optional.of(coalesced));
  }

  /// Decrypts directly into this buffer if the range is block-aligned. The buffer may be
  /// overwritten even if the fetch fails.
  void setTarget(byte[] bytes, int offset) {
    target = Optional.of(PlaintextRange.inPlace(bytes, offset, range.length()));
  }

  FileRange range() {
    return range;
  }

  /// Waits for the plaintext, trying every replica.
  ///
  /// @return empty if all failed; see [#failures]
  public Optional<PlaintextRange> awaitPlaintext()
      throws UnreadableBlockException, InterruptedException {
    if (range.extent().isEmpty()) {
      return Optional.of(PlaintextRange.zeros(range.length()));
    }
    Optional<InlineBlocks> inline = range.dataExtent().located().inline();
    if (inline.isPresent()) {
      return decrypt(inline.get());
    }
    if (coalesced.isPresent()) {
      return readCoalesced(coalesced.get());
    }
    if (!cachedBlocks.isEmpty()) {
      Optional<PlaintextRange> plain = decrypt(cachedBlocks);
      if (plain.isPresent()) {
        return plain;
      }
      diskCache.ifPresent(it -> it.invalidate(range.dataExtent().located().chunk()));
      requestFromNodes();
    }
    return range.dataExtent().located().erasureCoded().isPresent()
        ? readErasureCoded()
        : readFromReplicas();
  }

  private Optional<PlaintextRange> readCoalesced(CoalescedRead call)
      throws UnreadableBlockException, InterruptedException {
    Optional<ChunkReplica> sender = call.awaitSender();
    if (sender.isEmpty()) {
      failures.addAll(call.failures());
      return Optional.empty();
    }
    Optional<List<BlockRun>> frames = call.take(range);
    Optional<PlaintextRange> plain =
        frames.isPresent() ? decryptResponse(frames.get(), sender.get()) : Optional.empty();
    if (plain.isPresent()) {
      return plain;
    }
    call.discard();
    requestFromNodes();
    return readFromReplicas();
  }

  /// Falls back to a separate request after cached or coalesced blocks proved unusable.
  private void requestFromNodes() {
    hedgedRead = HedgedRead.start(request, nodes);
    if (cancelled) {
      hedgedRead.cancel();
    }
  }

  /// Reads a shard, reconstructing it from the others if it is slow or unreadable.
  private Optional<PlaintextRange> readErasureCoded()
      throws UnreadableBlockException, InterruptedException {
    long since = System.nanoTime();
    Optional<PlaintextRange> plain = decryptResponse(hedgedRead.nextUnlessSlow(since));
    if (plain.isPresent() || hedgedRead.isCancelled()) {
      return plain;
    }
    plain = reconstruct();
    if (plain.isPresent()) {
      return plain;
    }
    boolean directReadReady = hedgedRead.isReady();
    plain = readFromReplicas();
    return plain.isEmpty() && directReadReady ? reconstruct() : plain;
  }

  private Optional<PlaintextRange> reconstruct()
      throws UnreadableBlockException, InterruptedException {
    Optional<PlaintextRange> plain =
        new ShardReconstruction(range, hedgedRead, nodes, failures)
            .read(rebuilt -> decrypt(List.of(rebuilt)));
    if (plain.isPresent()) {
      hedgedRead.finish();
    }
    return plain;
  }

  private Optional<PlaintextRange> readFromReplicas()
      throws UnreadableBlockException, InterruptedException {
    long since = System.nanoTime();
    for (var finished = hedgedRead.next(since);
        finished.isPresent();
        finished = hedgedRead.next(since)) {
      Optional<PlaintextRange> plain = decryptResponse(finished);
      if (plain.isPresent()) {
        return plain;
      }
    }
    return Optional.empty();
  }

  /// Decrypts the blocks of a finished attempt; empty if it failed or they are corrupt.
  private Optional<PlaintextRange> decryptResponse(Optional<ReadAttempt> finished)
      throws UnreadableBlockException {
    if (finished.isPresent()) {
      ReadAttempt attempt = finished.get();
      Optional<List<BlockRun>> frames = attempt.frames();
      if (frames.isEmpty()) {
        failures.add(attempt.failure());
      } else {
        Optional<PlaintextRange> decrypted = decryptResponse(frames.get(), attempt.member());
        if (decrypted.isPresent()) {
          hedgedRead.finishWith(attempt);
          return decrypted;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<PlaintextRange> decryptResponse(List<BlockRun> frames, ChunkReplica sender)
      throws UnreadableBlockException {
    Optional<PlaintextRange> decrypted = decrypt(frames);
    if (decrypted.isEmpty()) {
      failures.add(sender.name() + ": returned corrupt blocks");
      invalid++;
      if (!sender.isProxy()) {
        nodes.markSuspect(sender);
      }
      CorruptionReport.send(sender, nodes);
    } else if (diskCache.isEmpty()) {
      frames.forEach(BulkMethods::release);
    }
    return decrypted;
  }

  /// Decrypts inline data.
  private Optional<PlaintextRange> decrypt(InlineBlocks inline) throws UnreadableBlockException {
    LocatedExtent extent = range.dataExtent();
    ChunkCipher cipher = extent.cipher();
    int first = range.firstBlock();
    Optional<byte[]> plain =
        inline.decrypt(
            cipher, extent.chunkLength(), extent.blockBytes(), first, first + range.blocks());
    if (plain.isEmpty()) {
      failures.add("the metadata server returned corrupt inline data");
      invalid++;
    }
    return plain.map(bytes -> PlaintextRange.of(bytes, range.skip(), range.length()));
  }

  /// Validates and decrypts all blocks; empty if any is invalid.
  private Optional<PlaintextRange> decrypt(List<BlockRun> frames) throws UnreadableBlockException {
    LocatedExtent extent = range.dataExtent();
    ChunkCipher cipher = extent.cipher();
    boolean aligned = range.skip() == 0 && range.length() == plainBytes(extent);
    PlaintextRange plain =
        target
            .filter(buffer -> aligned)
            .orElseGet(() ->
                PlaintextRange.of(
                    arrays.acquire(plainBytes(extent)), range.skip(), range.length()));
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
        int bytes = BlockLayout.plainBytes(extent.chunkLength(), extent.blockBytes(), expected);
        int size = frame.hasLengths() ? frame.length(i) : bytes + BlockLayout.TAG_BYTES;
        if (!BlockLayout.isValidEncryptedLength(size, bytes)
            || size > frame.offset() + frame.length() - from) {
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
    boolean fetched = !frames.equals(cachedBlocks);
    if (fetched) {
      diskCache.ifPresent(it -> it.put(cacheRange(), encrypted));
    }
    if (fetched || !inMemory) {
      memoryCache.ifPresent(it -> it.put(range, encrypted));
    }
    return Optional.of(plain);
  }

  /// Returns the plaintext length of the blocks that the range touches.
  private int plainBytes(LocatedExtent extent) {
    long from = (long) range.firstBlock() * extent.blockBytes();
    long to = from + (long) range.blocks() * extent.blockBytes();
    return (int) (Math.min(to, extent.chunkLength()) - from);
  }

  /// Returns the error from each replica.
  public String failures() {
    return failures.isEmpty() ? "no known replica" : String.join("; ", failures);
  }

  /// Returns whether a node that may have the data was unreachable. A coalesced read cannot tell,
  /// but is never a retry.
  boolean mayRecover() {
    return coalesced.isPresent() || hedgedRead.hasUnreachableNode();
  }

  /// Returns whether a bandwidth limit applies.
  boolean isThrottled() {
    return request.members().stream().anyMatch(ChunkReplica::isThrottled);
  }

  /// See [HedgedRead#hasStoreFailed].
  boolean hasStoreFailed() {
    return hedgedRead.hasStoreFailed()
        || coalesced.filter(CoalescedRead::hasStoreFailed).isPresent();
  }

  /// Returns whether every replica responded with invalid blocks. Storage nodes detect damaged
  /// disks themselves, so the writer has then stored invalid data.
  boolean isInvalid() {
    return invalid > 0 && invalid == failures.size() && !mayRecover();
  }

  SkerryException unreadable(RemotePath path) {
    long last = range.position() + range.length() - 1;
    String bytes = "bytes " + range.position() + " to " + last;
    String problem =
        hasStoreFailed()
            ? bytes + " cannot be read from the external store"
            : "no replica of " + bytes + " can be read";
    return path.failure(
        isInvalid() ? ErrorCode.CHECKSUM_MISMATCH : ErrorCode.UNAVAILABLE,
        problem + " (" + failures() + ')');
  }

  /// Cancels the fetch; a waiting thread gets an empty result.
  public void cancel() {
    cancelled = true;
    hedgedRead.cancel();
    coalesced.ifPresent(CoalescedRead::cancel);
  }
}
