package io.skerry.worker.task;

import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.rpc.PackContent;
import io.skerry.proto.rpc.PackRangeInfo;
import io.skerry.proto.rpc.PackResult;
import io.skerry.proto.rpc.PackSource;
import io.skerry.proto.rpc.PackTask;
import io.skerry.proto.types.NativeCrypto;
import io.skerry.proto.types.PackFormat;
import io.skerry.store.ObjectStore;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreRegistry;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes, checks or repairs one pack (ADR 0048). Holds at most twice its size in memory.
final class PackWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PackWorker.class);

  private static final int CONCURRENT_READS = 8;

  private final PackTask task;
  private final StoreRegistry stores;
  private final PackSources sources;
  private final String key;

  /// Why the last chunk that was skipped could not be read.
  private volatile Optional<String> unreadable = Optional.empty();

  PackWorker(PackTask task, CiphertextReader reader, StoreRegistry stores) {
    this.task = task;
    this.stores = stores;
    this.sources = new PackSources(task, reader, stores);
    this.key = StoreKeys.pack(PackSources.idOf(task.getPack()));
  }

  /// @throws IOException if the store fails, or the thread is interrupted
  PackResult run() throws IOException {
    ObjectStore store = stores.forWriting(task.getStore());
    PackResult.Builder result =
        switch (task.getKind()) {
          case WRITE -> write(store);
          case CHECK -> PackResult.newBuilder().setContent(stat(store));
          case REPAIR -> repair(store);
          case KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw new IOException("this worker does not support the task");
        };
    unreadable.ifPresent(
        reason -> LOG.atWarn().addKeyValue("error", reason).log("a pack lacks unreadable chunks"));
    return result.addAllSuspectPacks(sources.damagedPacks()).build();
  }

  private PackContent stat(ObjectStore store) throws StoreException {
    return store
        .stat(key)
        .map(it ->
            PackContent.newBuilder()
                .setBytes((int) Math.min(it.size(), Integer.MAX_VALUE))
                .setTag(it.tag())
                .build())
        .orElse(PackContent.getDefaultInstance());
  }

  private PackResult.Builder write(ObjectStore store) throws IOException {
    PackResult.Builder result = PackResult.newBuilder();
    byte[] pack = assemble(result);
    return pack.length == 0 ? result : result.setContent(put(store, pack, /* overwrite= */ false));
  }

  /// Returns the pack of all readable chunks, and adds their entries to the result.
  private byte[] assemble(PackResult.Builder result) throws IOException {
    List<Optional<List<ByteBuffer>>> chunks =
        new Parallel(CONCURRENT_READS).map(task.getChunksList(), this::read);
    ByteBuffer pack =
        ByteBuffer.allocate(
            chunks.stream().flatMap(Optional::stream).mapToInt(PackWorker::entryBytes).sum());
    for (int i = 0; i < chunks.size(); i++) {
      var id = task.getChunks(i).getChunk();
      int offset = pack.position();
      if (chunks.get(i).isPresent()) {
        PackFormat.write(pack, PackSources.idOf(id), chunks.get(i).get());
        result
            .addEntriesBuilder()
            .setChunk(id)
            .setOffset(offset)
            .setLength(pack.position() - offset);
      } else {
        result.addFailed(id);
      }
    }
    return pack.array();
  }

  private static int entryBytes(List<ByteBuffer> blocks) {
    return PackFormat.headerBytes(blocks.size())
        + blocks.stream().mapToInt(ByteBuffer::remaining).sum();
  }

  private Optional<List<ByteBuffer>> read(PackSource chunk) throws IOException {
    List<String> failures = new ArrayList<>();
    try {
      Optional<List<ByteBuffer>> blocks = sources.read(chunk, failures);
      if (blocks.isEmpty()) {
        unreadable =
            Optional.of(
                "chunk %s: %s"
                    .formatted(PackSources.idOf(chunk.getChunk()), String.join("; ", failures)));
      }
      return blocks;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the task was interrupted");
    }
  }

  /// Repairs the pack in place, which also repairs the backups that refer to it. The response of a
  /// failing store may be wrong, so an object is replaced only by its original bytes, and a missing
  /// one is created only with all its chunks. Otherwise the bad entries are reported, and those
  /// that can be read elsewhere go into new packs.
  private PackResult.Builder repair(ObjectStore store) throws IOException {
    PackContent found = stat(store);
    byte[] pack = download(store, found);
    String foundMd5 = md5(pack);
    List<PackSource> bad =
        task.getChunksList().stream()
            .filter(it -> sources.verify(it, entry(pack, it)).isEmpty())
            .toList();
    boolean original = foundMd5.equals(task.getContent().getMd5());
    if (!original && !foundMd5.equals(md5Again(store, found))) {
      throw new IOException("the store returned different data for two reads of " + key);
    }
    PackResult.Builder result = PackResult.newBuilder();
    if (bad.isEmpty() && found.getBytes() == pack.length) {
      return result.setContent(content(pack, foundMd5, found.getTag()));
    }
    boolean patched =
        !new Parallel(CONCURRENT_READS).map(bad, it -> patch(pack, it)).contains(false);
    boolean missing = found.equals(PackContent.getDefaultInstance());
    if (patched && (missing || md5(pack).equals(task.getContent().getMd5()))) {
      return result.setContent(put(store, pack, /* overwrite= */ !missing));
    }
    bad.forEach(it -> result.addFailed(it.getChunk()));
    return result.setContent(
        bad.isEmpty() ? found.toBuilder().setMd5(md5(store.get(key))).build() : task.getContent());
  }

  /// Returns the object at its expected size, with zeros for what is missing.
  private byte[] download(ObjectStore store, PackContent found) throws StoreException {
    int expected = task.getContent().getBytes();
    int available = Math.min(expected, found.getBytes());
    byte[] bytes = available == 0 ? new byte[0] : store.get(key, 0, available);
    return available == expected ? bytes : Arrays.copyOf(bytes, expected);
  }

  private String md5Again(ObjectStore store, PackContent found) throws StoreException {
    return stat(store).equals(found) ? md5(download(store, found)) : "";
  }

  private boolean patch(byte[] pack, PackSource chunk) throws IOException {
    Optional<List<ByteBuffer>> blocks = read(chunk);
    blocks.ifPresent(
        it -> PackFormat.write(entry(pack, chunk), PackSources.idOf(chunk.getChunk()), it));
    return blocks.isPresent();
  }

  private ByteBuffer entry(byte[] pack, PackSource chunk) {
    PackRangeInfo range =
        chunk.getCopiesList().stream()
            .filter(it -> it.getPack().equals(task.getPack()))
            .findFirst()
            .orElseThrow();
    return ByteBuffer.wrap(pack, range.getOffset(), range.getLength());
  }

  private PackContent put(ObjectStore store, byte[] pack, boolean overwrite) throws StoreException {
    ObjectStore.Written written = store.put(key, pack, pack.length, overwrite);
    return content(pack, written.md5(), written.tag());
  }

  private static PackContent content(byte[] pack, String md5, String tag) {
    return PackContent.newBuilder().setBytes(pack.length).setMd5(md5).setTag(tag).build();
  }

  private static String md5(byte[] bytes) {
    return HexFormat.of().formatHex(NativeCrypto.SHARED.digest("MD5", bytes.length).digest(bytes));
  }
}
