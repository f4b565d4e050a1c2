package io.skerry.storage.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.FlushOptions;

/// Removes written data from the memtable and, on Linux, the page cache, so that reading it shows
/// what the disk stored. Blocks never enter RocksDB's block cache. Thread-safe.
final class CacheEvictor {
  private static final boolean LINUX = System.getProperty("os.name").equals("Linux");

  private final ChunkDatabase database;
  private final Path directory;
  private final Clock clock;

  /// Small chunks written before this time have been evicted.
  private long evictedMillis = Long.MIN_VALUE;

  /// @param directory the database directory
  CacheEvictor(ChunkDatabase database, Path directory, Clock clock) {
    this.database = database;
    this.directory = directory;
    this.clock = clock;
  }

  void evict(ChunkRecord chunk) {
    if (chunk.isBulk()) {
      database.use(handles -> bulkFiles(handles, chunk)).forEach(this::evictFile);
    } else {
      evictSmall(chunk);
    }
  }

  private static List<Path> bulkFiles(ChunkDatabase.Handles handles, ChunkRecord chunk) {
    byte[] from = ChunkKeys.block(chunk.key(), 0);
    byte[] to = ChunkKeys.blockUpperBound(chunk.key());
    return handles.db().getColumnFamilyMetaData(handles.bulk().of(chunk).handle()).levels().stream()
        .flatMap(level -> level.files().stream())
        .filter(
            file ->
                Arrays.compareUnsigned(file.smallestKey(), to) < 0
                    && Arrays.compareUnsigned(file.largestKey(), from) >= 0)
        .map(file -> Path.of(file.path(), file.fileName()))
        .toList();
  }

  /// RocksDB does not reveal which blob file holds a chunk. All are therefore evicted, once for all
  /// small chunks written so far; whatever is cached afterwards came from the disk.
  private synchronized void evictSmall(ChunkRecord chunk) {
    if (chunk.writtenAtMillis() < evictedMillis) {
      return;
    }
    long now = clock.millis();
    var _ =
        database.write(
            handles -> {
              try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
                handles.db().flush(options, handles.blocks());
              }
              return true;
            });
    database.calls().call(this::blobFiles).forEach(this::evictFile);
    evictedMillis = now;
  }

  private List<Path> blobFiles() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".blob")).toList();
    } catch (IOException e) {
      throw new ChunkRefusedException(ErrorCode.INTERNAL, "cannot list " + directory, e);
    }
  }

  /// A compaction may have deleted the file.
  private void evictFile(Path file) {
    if (LINUX && !database.calls().call(() -> PageCache.evict(file) || Files.notExists(file))) {
      throw new ChunkRefusedException(
          ErrorCode.BUSY, "cannot evict " + file + " from the page cache");
    }
  }

  /// Calls `posix_fadvise`, for which Java has no API.
  @SuppressWarnings("restricted") // native access is enabled for RocksDB
  private static final class PageCache {
    private static final int O_RDONLY = 0;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
    private static final MethodHandle ADVISE =
        function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    private static final MethodHandle CLOSE = function("close", JAVA_INT);

    private static MethodHandle function(String name, MemoryLayout... arguments) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    /// Drops the pages of a synced file, and returns whether that succeeded.
    static boolean evict(Path file) {
      try (Arena arena = Arena.ofConfined()) {
        int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
        if (descriptor < 0) {
          return false;
        }
        int error = (int) ADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
        return (int) CLOSE.invokeExact(descriptor) == 0 && error == 0;
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call posix_fadvise", e);
      }
    }
  }
}
