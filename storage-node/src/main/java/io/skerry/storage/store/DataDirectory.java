package io.skerry.storage.store;

import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.proto.files.DurableFiles;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.FormatLevel;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.DiskSpace;
import io.skerry.storage.chunk.IncarnationStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// An open, validated data directory. It contains the `identity` file, the database in `chunks`,
/// unsealed segments in `open`, RocksDB's native library in `native`, and the {@link Ballast}.
public final class DataDirectory implements IncarnationStore, AutoCloseable {
  /// Entries that may exist before the identity file is written. A dedicated file system also has
  /// `lost+found`.
  private static final Set<String> ALLOWED_ENTRIES =
      Set.of("native", "chunks", "open", "lost+found");

  private final Path directory;
  private final FileStore fileStore;
  private final IdentityFile identityFile;
  private final IdentityFile.Identity identity;
  private final RocksChunkStore store;
  private final Ballast ballast;
  private final AtomicLong incarnation;

  private DataDirectory(
      Path directory,
      FileStore fileStore,
      IdentityFile identityFile,
      IdentityFile.Identity identity,
      RocksChunkStore store,
      Ballast ballast) {
    this.directory = directory;
    this.fileStore = fileStore;
    this.identityFile = identityFile;
    this.identity = identity;
    this.store = store;
    this.ballast = ballast;
    this.incarnation = new AtomicLong(identity.incarnation());
  }

  /// Checks the format version of a directory without modifying it.
  ///
  /// @throws StartRefusedException if an incompatible version wrote the directory
  public static void requireCompatible(Path directory) throws StartRefusedException {
    if (new IdentityFile(directory).isIncompatible()) {
      throw new StartRefusedException(
          RefusalCode.FORMAT_INCOMPATIBLE,
          Subject.localPath(directory),
          FormatLevel.incompatibleData("data directory " + directory));
    }
  }

  /// Returns the unique ID of the database in a directory, which identifies a disk wherever it is
  /// mounted. Empty if there is no database or the ID is unreadable.
  public static Optional<String> id(Path directory) {
    try {
      byte[] id = Files.readAllBytes(directory.resolve("chunks/IDENTITY"));
      return Optional.of(UUID.nameUUIDFromBytes(id).toString());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// Opens the directory, initializing it if it is missing or empty.
  ///
  /// @throws StartRefusedException if it belongs to another node or is corrupt
  public static DataDirectory open(
      Path directory, String cluster, String node, Clock clock, StoreResources resources)
      throws StartRefusedException {
    try {
      Files.createDirectories(directory);
      IdentityFile file = new IdentityFile(directory);
      Optional<IdentityFile.Identity> found = file.read();
      if (found.isPresent()) {
        checkOwner(directory, found.get(), cluster, node);
      } else {
        requireUnused(directory);
      }
      FileStore fileStore = Files.getFileStore(directory);
      Ballast ballast = new Ballast(directory);
      if (found.isPresent()) {
        ballast.release(fileStore.getUsableSpace(), false);
      }
      loadLibrary(directory);
      RocksChunkStore store = openStore(directory, found.isEmpty(), clock, resources);
      IdentityFile.Identity identity =
          found.orElseGet(() -> new IdentityFile.Identity(cluster, node, 0));
      DataDirectory data = new DataDirectory(directory, fileStore, file, identity, store, ballast);
      if (found.isEmpty()) {
        data.claim();
      }
      return data;
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.localPath(directory),
          "cannot use data directory " + directory + ": " + e,
          e);
    }
  }

  private static void checkOwner(
      Path directory, IdentityFile.Identity found, String cluster, String node)
      throws StartRefusedException {
    if (!found.cluster().equals(cluster) || !found.node().equals(node)) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_FOREIGN,
          Subject.localPath(directory),
          ("data directory %s belongs to node %s of cluster %s, not to node %s of cluster "
                  + "%s: nothing was changed; use another directory")
              .formatted(directory, found.node(), found.cluster(), node, cluster));
    }
  }

  /// A directory without an identity file may contain only the leftovers of an interrupted first
  /// start.
  private static void requireUnused(Path directory) throws StartRefusedException, IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (!ALLOWED_ENTRIES.contains(entry.getFileName().toString())
            && !DurableFiles.isTemporary(entry)) {
          throw new StartRefusedException(
              RefusalCode.DIRECTORY_FOREIGN,
              Subject.localPath(directory),
              ("data directory %s contains %s and is not a storage node directory: nothing"
                      + " was changed; use an empty directory")
                  .formatted(directory, entry.getFileName()));
        }
      }
    }
  }

  /// Extracts the library here, because every killed process would leak a copy in the system's
  /// temporary directory.
  private static void loadLibrary(Path directory) throws IOException {
    Path libraries = directory.resolve("native");
    Files.createDirectories(libraries);
    NativeLibraryLoader.getInstance().loadLibrary(libraries.toString());
  }

  private static RocksChunkStore openStore(
      Path directory, boolean fresh, Clock clock, StoreResources resources)
      throws StartRefusedException, IOException {
    Path database = directory.resolve("chunks");
    if (!fresh && !Files.exists(database.resolve("CURRENT"))) {
      throw new StartRefusedException(
          RefusalCode.CHUNK_STORE_UNUSABLE,
          Subject.localPath(directory),
          "data directory "
              + directory
              + " is missing its chunk store: restore it, or start with an empty data directory");
    }
    try {
      Path unsealed = Files.createDirectories(directory.resolve("open"));
      ChunkDatabase opened = ChunkDatabase.open(database, fresh, resources);
      return new RocksChunkStore(opened, new Segments(opened, unsealed, clock), clock);
    } catch (RocksDBException e) {
      if (e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace) {
        throw new StartRefusedException(
            RefusalCode.DISK_FULL,
            Subject.localPath(directory),
            "the disk of " + directory + " is full; no data was lost: free some space and restart",
            e);
      }
      throw new StartRefusedException(
          RefusalCode.CHUNK_STORE_UNUSABLE,
          Subject.localPath(directory),
          "the chunk store in "
              + database
              + " cannot be opened: "
              + String.valueOf(e.getMessage()).lines().findFirst().orElse("unknown failure")
              + "; no data was modified. If the disk is faulty, replace it and start with an empty"
              + " directory; the cluster will replicate the chunks again",
          e);
    }
  }

  /// Writes this node's identity to a new directory.
  private void claim() throws StartRefusedException, IOException {
    boolean claimed = false;
    try {
      if (!store.keysAfter(ChunkKey.BEFORE_ALL, 1).isEmpty()) {
        throw new StartRefusedException(
            RefusalCode.CHUNK_STORE_UNUSABLE,
            Subject.localPath(directory),
            "data directory "
                + directory
                + " contains chunks but its identity file is missing: restore it");
      }
      identityFile.write(identity);
      claimed = true;
    } catch (ChunkRefusedException e) {
      throw new StartRefusedException(
          RefusalCode.CHUNK_STORE_UNUSABLE,
          Subject.localPath(directory),
          String.valueOf(e.getMessage()),
          e);
    } finally {
      if (!claimed) {
        store.close();
      }
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  public Path directory() {
    return directory;
  }

  /// Enables direct I/O for large chunks if the file system supports it (ADR 0021). Must be called
  /// before the first write.
  ///
  /// @return whether direct I/O was enabled
  public boolean tryDirectWrites() {
    return SegmentWriter.tryDirectWrites(store.database(), directory.resolve("open/trial.tmp"));
  }

  public RocksChunkStore store() {
    return store;
  }

  @Override
  public long newest() {
    return incarnation.get();
  }

  @Override
  public synchronized void raise(long newest) throws IOException {
    if (newest > incarnation.get()) {
      var _ =
          onDisk(() -> {
            identityFile.write(
                new IdentityFile.Identity(identity.cluster(), identity.node(), newest));
            return true;
          });
      incarnation.set(newest);
    }
  }

  /// Measures the file system and adjusts the ballast and the segment size. The ballast counts as
  /// free space because it is part of the reserve.
  ///
  /// @param reserve computes the reserve in bytes from the disk's size
  public DiskSpace.FileSystemStats fileSystemStats(LongUnaryOperator reserve) throws IOException {
    return onDisk(() -> measure(reserve));
  }

  private DiskSpace.FileSystemStats measure(LongUnaryOperator reserve) throws IOException {
    // An error fails the disk. Otherwise it would count as full, and no write would reveal more.
    long total = store.database().use(_ -> fileStore.getTotalSpace());
    store.segments().fitTo(total, reserve.applyAsLong(total));
    boolean outOfSpace = store.isOutOfSpace();
    if (!ballast.release(fileStore.getUsableSpace(), outOfSpace) && !outOfSpace) {
      ballast.fill(fileStore.getUsableSpace(), reserve.applyAsLong(total));
    }
    long usable = outOfSpace ? 0 : fileStore.getUsableSpace() + ballast.sizeBytes();
    return new DiskSpace.FileSystemStats(total, usable);
  }

  /// Runs nonessential file I/O in this directory. Does nothing if the disk has been abandoned.
  public void runBestEffort(Runnable action) {
    try {
      var _ =
          store
              .calls()
              .call(() -> {
                action.run();
                return true;
              });
    } catch (ChunkRefusedException e) {
      // The health check already reports the disk.
    }
  }

  @FunctionalInterface
  private interface FileWork<T> {
    T run() throws IOException;
  }

  private <T> T onDisk(FileWork<T> work) throws IOException {
    try {
      return store
          .calls()
          .call(() -> {
            try {
              return work.run();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException | ChunkRefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
