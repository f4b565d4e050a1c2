package io.skerry.storage.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The column families of bulk chunks. For each file that comes or goes RocksDB copies the list of
/// all files of its family, and takes no other write meanwhile; so families are kept small, and a
/// disk gets more of them as it fills (ADR 0119).
final class BulkFamilies implements AutoCloseable {
  /// Copying a list of so many takes about as long as the syncs of a file on a fast disk.
  static final int MAX_FILES = 2_048;

  /// Each new one has RocksDB write the settings of all. Beyond this they grow evenly instead.
  private static final int MAX_FAMILIES = 512;

  private static final String PREFIX = "bulk-";
  private static final String FIRST = PREFIX + 0;

  private final RocksDB db;
  private final ColumnFamilyOptions options;
  private final NavigableMap<Integer, BulkFamily> families = new ConcurrentSkipListMap<>();
  private volatile int maxFiles = MAX_FILES;
  private BulkFamily filling;
  private int lastNumber;

  /// @param opened the families of {@link #names}
  BulkFamilies(RocksDB db, ColumnFamilyOptions options, List<ColumnFamilyHandle> opened)
      throws RocksDBException {
    this.db = db;
    this.options = options;
    for (ColumnFamilyHandle handle : opened) {
      String name = new String(handle.getName(), UTF_8);
      int number = Integer.parseInt(name.substring(PREFIX.length()));
      families.put(number, new BulkFamily(db, number, handle));
    }
    this.filling = families.lastEntry().getValue();
    this.lastNumber = filling.number();
  }

  /// Of those that a database has, or begins with.
  static List<String> names(Path directory) throws RocksDBException {
    if (!Files.exists(directory.resolve("CURRENT"))) {
      return List.of(FIRST);
    }
    try (Options options = new Options()) {
      Stream<String> further =
          RocksDB.listColumnFamilies(options, directory.toString()).stream()
              .map(name -> new String(name, UTF_8))
              .filter(name -> name.startsWith(PREFIX) && !name.equals(FIRST));
      return Stream.concat(Stream.of(FIRST), further).toList();
    }
  }

  /// Overrides the number of files at which a family is full, for tests.
  void limit(int files) {
    maxFiles = files;
  }

  /// Where new files go. Chunks that come together stay together, since they mostly go together.
  synchronized BulkFamily withRoom() throws RocksDBException {
    if (filling.size().files() < maxFiles) {
      return filling;
    }
    for (BulkFamily family : all()) {
      if (family.size().files() < filling.size().files()) {
        filling = family;
      }
    }
    if (filling.size().files() >= maxFiles && lastNumber + 1 < MAX_FAMILIES) {
      // No number is tried twice: a call that fails may have made its family, for the next start.
      int number = ++lastNumber;
      var wanted = new ColumnFamilyDescriptor((PREFIX + number).getBytes(UTF_8), options);
      filling = new BulkFamily(db, number, db.createColumnFamily(wanted));
      families.put(number, filling);
    }
    return filling;
  }

  /// Where the row of a bulk chunk says that it is.
  ///
  /// @throws ChunkRefusedException CHECKSUM_MISMATCH if there is no such family
  BulkFamily of(ChunkRecord chunk) {
    BulkFamily family = families.get(chunk.family().orElseThrow());
    if (family == null) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "the column family of " + chunk.key() + " is missing");
    }
    return family;
  }

  /// Those that may have a file of one of the chunks. Rows cannot tell: a crash leaves files that
  /// none names, and the chunk may have come again since.
  List<BulkFamily> holdersOfAny(List<ChunkKey> keys) {
    return all().stream().filter(family -> keys.stream().anyMatch(family::mayHold)).toList();
  }

  Collection<BulkFamily> all() {
    return families.values();
  }

  /// Of all files.
  long bytes() throws RocksDBException {
    long bytes = 0;
    for (BulkFamily family : all()) {
      bytes += family.size().bytes();
    }
    return bytes;
  }

  @Override
  public void close() {
    all().forEach(family -> family.handle().close());
  }
}
