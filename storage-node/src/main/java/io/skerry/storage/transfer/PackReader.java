package io.skerry.storage.transfer;

import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.storage.chunk.Checksums;
import io.skerry.storage.chunk.ChunkOrigin;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// Reads blocks from the packs in external stores and verifies their checksums. Blocking and
/// thread-safe.
public final class PackReader {
  /// How long repair leaves a store alone after a failure.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int MAX_HEADERS = 64;

  private final StoreRegistry stores;
  private final LongAdder bytesRead = new LongAdder();
  private final PackReports reports = new PackReports(System::nanoTime);
  private final Map<Integer, Long> failedAtNanos = new ConcurrentHashMap<>();

  /// The headers of the entries that were last read in parts.
  private final SequencedMap<PackRange, PackFormat.Header> headers =
      new LinkedHashMap<>(16, 0.75f, true);

  public PackReader(StoreRegistry stores) {
    this.stores = stores;
  }

  public PackReports reports() {
    return reports;
  }

  /// Returns the number of bytes received from stores.
  public long bytesRead() {
    return bytesRead.sum();
  }

  /// Returns whether every store that has the chunk failed a moment ago.
  boolean isPaused(ChunkOrigin origin) {
    return origin.packs().stream()
        .map(range -> failedAtNanos.get(range.store()))
        .allMatch(at -> at != null && System.nanoTime() - at < PAUSE_NANOS);
  }

  /// Names the first store that has the chunk, for error messages.
  public String describe(ChunkOrigin origin) {
    return describe(origin.packs().getFirst());
  }

  private String describe(PackRange range) {
    return stores
        .info(range.store())
        .map(StoreDescriptor::describe)
        .orElse("store " + range.store());
  }

  /// Returns consecutive blocks, with explicit lengths, from the first store that provides them.
  ///
  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if every copy is missing or corrupt, and
  ///   otherwise `ORIGIN_UNAVAILABLE`; the message names the stores
  public EncryptedRun read(ChunkOrigin origin, int first, int count) {
    List<String> reasons = new ArrayList<>();
    boolean unavailable = false;
    for (PackRange range : origin.packs()) {
      String damage = "corrupt";
      try {
        Optional<EncryptedRun> run = read(origin, range, first, count);
        if (run.isPresent()) {
          return run.get();
        }
      } catch (StoreException e) {
        if (!e.isDamage()) {
          failedAtNanos.put(range.store(), System.nanoTime());
          reasons.add(e.getMessage());
          unavailable = true;
          continue;
        }
        damage = e.kind() == StoreException.Kind.NOT_FOUND ? "missing" : "truncated";
      }
      suspect(range);
      reasons.add(
          "%s: pack %s is %s; run skerry fsck --data"
              .formatted(describe(range), range.pack(), damage));
    }
    throw new ChunkRefusedException(
        unavailable ? ErrorCode.ORIGIN_UNAVAILABLE : ErrorCode.CHECKSUM_MISMATCH,
        String.join("; ", reasons));
  }

  /// Has the packs of a chunk checked, because its blocks failed a later verification.
  public void suspect(ChunkOrigin origin) {
    origin.packs().forEach(this::suspect);
  }

  private void suspect(PackRange range) {
    synchronized (headers) {
      headers.remove(range);
    }
    reports.add(range.pack());
  }

  /// Returns empty if the entry is corrupt.
  private Optional<EncryptedRun> read(ChunkOrigin origin, PackRange range, int first, int count)
      throws StoreException {
    if (count == origin.blocks()) {
      ByteBuffer entry = get(range, 0, range.length());
      return parseHeader(origin, range, entry)
          .flatMap(header -> verify(header, 0, count, entry.position(header.offset(0))));
    }
    Optional<PackFormat.Header> header = header(origin, range);
    if (header.isEmpty()) {
      return Optional.empty();
    }
    int from = header.get().offset(first);
    return verify(
        header.get(), first, count, get(range, from, header.get().offset(first + count) - from));
  }

  private Optional<PackFormat.Header> header(ChunkOrigin origin, PackRange range)
      throws StoreException {
    synchronized (headers) {
      if (headers.containsKey(range)) {
        return Optional.of(headers.get(range));
      }
    }
    Optional<PackFormat.Header> header =
        parseHeader(origin, range, get(range, 0, PackFormat.headerBytes(origin.blocks())));
    synchronized (headers) {
      header.ifPresent(it -> headers.put(range, it));
      if (headers.size() > MAX_HEADERS) {
        headers.pollFirstEntry();
      }
    }
    return header;
  }

  private static Optional<PackFormat.Header> parseHeader(
      ChunkOrigin origin, PackRange range, ByteBuffer entry) {
    return PackFormat.header(entry, origin.chunk(), origin.length(), origin.blockBytes())
        .filter(header -> header.offset(header.blocks()) == range.length());
  }

  private static Optional<EncryptedRun> verify(
      PackFormat.Header header, int first, int count, ByteBuffer payload) {
    if (payload.remaining() != header.offset(first + count) - header.offset(first)) {
      return Optional.empty();
    }
    EncryptedRun run =
        new EncryptedRun(
            first,
            IntStream.range(first, first + count).mapToObj(header::checksum).toList(),
            IntStream.range(first, first + count).mapToObj(header::length).toList(),
            payload.slice());
    return Optional.of(run)
        .filter(_ -> run.blocks().stream().map(Checksums::of).toList().equals(run.checksums()));
  }

  /// @param from offset in the entry
  private ByteBuffer get(PackRange range, int from, int length) throws StoreException {
    byte[] bytes =
        stores
            .forReading(range.store())
            .get(StoreKeys.pack(range.pack()), range.offset() + from, length);
    bytesRead.add(bytes.length);
    return ByteBuffer.wrap(bytes);
  }
}
