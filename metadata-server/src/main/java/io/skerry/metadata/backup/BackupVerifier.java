package io.skerry.metadata.backup;

import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.security.KeyStore;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackFormat;
import io.skerry.proto.types.PackRange;
import io.skerry.store.ObjectStore;
import io.skerry.store.StoreException;
import io.skerry.store.StoreKeys;
import io.skerry.store.StoreKeys.BackupKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Checks a backup in an external store, using only the store and the master keys, as a restore
/// would. Other threads may read the progress while one calls [#run].
///
/// A pack can differ from its row without harming the backup, because it may also hold chunks that
/// the backup does not need. A second pass therefore checks each needed chunk of such packs.
public final class BackupVerifier {
  private static final int PARALLEL_PACKS = 4;
  private static final int READ_BYTES = 8 << 20;

  private final ObjectStore store;
  private final KeyStore masterKeys;
  private final BackupKey backup;
  private final int storeId;
  private final boolean quick;
  private final Parallel parallel = new Parallel(PARALLEL_PACKS);
  private final Map<Integer, Namespace> namespaces = new HashMap<>();

  /// The packs that chunks refer to and whose rows are still to come.
  private final Set<ChunkId> needed = new HashSet<>();

  private final Set<ChunkId> suspects = ConcurrentHashMap.newKeySet();
  private final Set<ChunkId> missing = new HashSet<>();
  private final ListedPacks listed;
  private final AtomicLong packs = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /// Something that a restore would lack.
  ///
  /// @param namespace empty if the metadata is damaged
  public record Damage(String namespace, Optional<ChunkId> pack, String description) {}

  private record Place(Namespace namespace, Optional<ChunkId> pack) {}

  private interface RowsAction {
    void accept(List<Row> rows) throws IOException;
  }

  /// @param quick compare only the sizes of packs, instead of reading them
  public BackupVerifier(ObjectStore store, KeyStore masterKeys, Backup backup, boolean quick) {
    this.store = store;
    this.masterKeys = masterKeys;
    this.backup = StoredBackups.keyOf(backup);
    this.storeId = backup.store();
    this.quick = quick;
    this.listed = new ListedPacks(store);
  }

  /// Returns the number of packs checked so far.
  public long packs() {
    return packs.get();
  }

  /// Returns the size of those packs in bytes.
  public long bytes() {
    return bytes.get();
  }

  /// Returns the damage; empty if the backup is intact.
  ///
  /// @throws IOException if the store is unavailable, which says nothing about the backup
  public List<Damage> run() throws IOException {
    Map<Place, Long> lostChunks = new LinkedHashMap<>();
    try {
      read(rows -> checkPacks(rows, lostChunks));
      suspects.addAll(needed);
      if (!suspects.isEmpty()) {
        read(rows -> checkChunks(rows, lostChunks));
      }
    } catch (InvalidBackupException e) {
      if (e.needsAnotherKey()) {
        throw new IOException(
            "the servers no longer have its master key; it can be restored only with an older key"
                + " file, so create a new backup",
            e);
      }
      return List.of(new Damage("", Optional.empty(), e.reason()));
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      return List.of(new Damage("", Optional.empty(), e.getMessage()));
    }
    return lostChunks.entrySet().stream().map(it -> describe(it.getKey(), it.getValue())).toList();
  }

  private Damage describe(Place place, long chunks) {
    String description =
        place
            .pack()
            .map(pack ->
                missing.contains(pack)
                    ? "%s, with %d chunk(s), is missing".formatted(StoreKeys.pack(pack), chunks)
                    : "%s has %d corrupt chunk(s)".formatted(StoreKeys.pack(pack), chunks))
            .orElse(chunks + " chunk(s) were already lost when the backup was taken");
    return new Damage(place.namespace().name(), place.pack(), description);
  }

  private void read(RowsAction action) throws IOException {
    try (BackupFile file = new StoredBackups(store).open(backup, masterKeys)) {
      for (var part = file.next(); part.isPresent(); part = file.next()) {
        action.accept(
            part.get().changes().stream()
                .map(change -> RowCodec.decode(change.table(), change.body()))
                .toList());
      }
    }
  }

  /// Relies on the order of a backup: the root group first, and a group's chunks before its packs.
  private void checkPacks(List<Row> rows, Map<Place, Long> lostChunks) throws IOException {
    List<Pack> due = new ArrayList<>();
    for (Row row : rows) {
      if (row instanceof Namespace namespace) {
        namespaces.putIfAbsent(namespace.id(), namespace);
      } else if (row instanceof Pack pack && needed.remove(pack.id())) {
        due.add(pack);
      } else if (row instanceof Chunk chunk && isNeeded(chunk)) {
        Optional<StoredCopy> copy = chunk.copyIn(storeId);
        copy.ifPresentOrElse(
            it -> (it.damaged() ? suspects : needed).add(it.pack()),
            () -> lostChunks.merge(new Place(namespace(chunk), Optional.empty()), 1L, Long::sum));
      }
    }
    if (quick) {
      for (Pack pack : due) {
        record(pack, listed.contains(pack));
      }
    } else {
      parallel.forEach(due, pack -> record(pack, hasExpectedContent(pack)));
    }
  }

  private boolean isNeeded(Chunk chunk) {
    return CopiedView.needsCopy(chunk) && namespaces.containsKey(chunk.namespace());
  }

  private Namespace namespace(Chunk chunk) {
    return Objects.requireNonNull(namespaces.get(chunk.namespace()));
  }

  private void record(Pack pack, boolean intact) {
    if (!intact) {
      suspects.add(pack.id());
    }
    packs.incrementAndGet();
    bytes.addAndGet(pack.content().bytes());
  }

  private boolean hasExpectedContent(Pack pack) throws IOException {
    MessageDigest md5;
    try {
      md5 = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM cannot compute MD5", e);
    }
    int size = pack.content().bytes();
    try {
      for (int offset = 0; offset < size; offset += READ_BYTES) {
        md5.update(
            store.get(StoreKeys.pack(pack.id()), offset, Math.min(READ_BYTES, size - offset)));
      }
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      return false;
    }
    return HexFormat.of().formatHex(md5.digest()).equals(pack.content().md5());
  }

  private void checkChunks(List<Row> rows, Map<Place, Long> lostChunks) throws StoreException {
    for (Row row : rows) {
      if (row instanceof Chunk chunk && isNeeded(chunk)) {
        Optional<StoredCopy> copy =
            chunk.copyIn(storeId).filter(it -> suspects.contains(it.pack()));
        if (copy.isPresent() && !isIntact(chunk, copy.get().range())) {
          lostChunks.merge(new Place(namespace(chunk), copy.map(StoredCopy::pack)), 1L, Long::sum);
        }
      }
    }
  }

  private boolean isIntact(Chunk chunk, PackRange range) throws StoreException {
    if (missing.contains(range.pack())) {
      return false;
    }
    byte[] entry;
    try {
      entry = store.get(StoreKeys.pack(range.pack()), range.offset(), range.length());
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      if (e.kind() == StoreException.Kind.NOT_FOUND) {
        missing.add(range.pack());
      }
      return false;
    }
    int blockBytes = namespace(chunk).policy().blockBytes();
    return PackFormat.blocks(ByteBuffer.wrap(entry), chunk.id(), chunk.length(), blockBytes)
        .isPresent();
  }
}
