package io.skerry.fuse.prefetch;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.CachedFiles.PrefetchedFile;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.proto.parallel.Parallel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/// Opens files speculatively and reads the small ones. A prefetched reader is used only while a
/// delegation guarantees that a new open would return the same result. Errors are ignored; the
/// application's own request repeats the call and reports them. Thread-safe.
public final class PrefetchedFiles {
  /// Matches the kernel's read-ahead size.
  private static final int MAX_FILE_BYTES = 512 << 10;

  private static final int MAX_BYTES = 32 << 20;
  private static final int MAX_FILES = 256;

  /// Most lookups are served from the cached listing.
  private static final int CONCURRENT_LOOKUPS = 16;

  /// Bounds both the wait for a prefetch and the time its result is retained.
  private static final long TIMEOUT_SECONDS = 4;

  private final Map<Key, Prefetch> unclaimed = new ConcurrentHashMap<>();
  private final Map<FileReader, Prefetch> byReader = new ConcurrentHashMap<>();
  private final Parallel lookups = new Parallel(CONCURRENT_LOOKUPS);
  private final Semaphore filePermits = new Semaphore(MAX_FILES);
  private final Semaphore bytePermits = new Semaphore(MAX_BYTES);

  /// Evicts the latest finished prefetch from the metadata cache. One entry always stays cached;
  /// otherwise the client would return the delegations that all these opens share, invalidating
  /// those in flight.
  private final AtomicReference<Runnable> deferredEviction = new AtomicReference<>(() -> {});

  /// A path in one user's view.
  private record Key(FileSystem userFiles, String path) {}

  /// One prefetch, which has its own thread until it is done. The thread that removes it from
  /// `unclaimed` must close its reader.
  private record Prefetch(
      CompletableFuture<Optional<PrefetchedFile>> open,
      CompletableFuture<Optional<byte[]>> content,
      CompletableFuture<Boolean> done) {}

  /// A file to prefetch.
  ///
  /// @param cachedVersion version already in the page cache, which need not be read
  record Candidate(String path, long cachedVersion) {}

  private record Started(Key file, long cachedVersion, Prefetch prefetch) {}

  /// Starts prefetching files of one namespace, as far as not too many are active.
  void start(FileSystem userFiles, List<Candidate> candidates) {
    List<Started> batch = new ArrayList<>();
    for (Candidate candidate : candidates) {
      if (filePermits.tryAcquire()) {
        Key file = new Key(userFiles, candidate.path());
        Prefetch prefetch =
            new Prefetch(futureWithTimeout(), futureWithTimeout(), new CompletableFuture<>());
        if (unclaimed.putIfAbsent(file, prefetch) == null) {
          batch.add(new Started(file, candidate.cachedVersion(), prefetch));
        } else {
          filePermits.release();
        }
      }
    }
    if (!batch.isEmpty()) {
      Thread.ofVirtual().name("prefetch-open").start(() -> open(CachedFiles.of(userFiles), batch));
    }
  }

  private void open(CachedFiles cache, List<Started> batch) {
    SequencedSet<Started> remaining = new LinkedHashSet<>(batch);
    BiConsumer<Started, Optional<PrefetchedFile>> opened =
        (started, result) -> {
          remaining.remove(started);
          Thread.ofVirtual().name("prefetch-file").start(() -> offer(started, result));
        };
    try {
      List<Boolean> stable = lookups.map(batch, it -> isStable(cache, it.file().path()));
      for (int i = 0; i < batch.size(); i++) {
        if (!stable.get(i)) {
          opened.accept(batch.get(i), Optional.empty());
        }
      }
      while (!remaining.isEmpty()) {
        List<String> paths = remaining.stream().map(it -> it.file().path()).toList();
        cache.prefetchFiles(paths).forEach(it -> opened.accept(remaining.getFirst(), it));
      }
    } catch (IOException | IllegalStateException e) {
      // IllegalStateException: the mount is shutting down
    } finally {
      List.copyOf(remaining).forEach(it -> opened.accept(it, Optional.empty()));
    }
  }

  private void offer(Started started, Optional<PrefetchedFile> result) {
    Key file = started.file();
    Prefetch prefetch = started.prefetch();
    boolean offered = false;
    try {
      result.ifPresent(it -> byReader.put(it.reader(), prefetch));
      offered = prefetch.open().complete(result);
      if (offered && result.filter(it -> it.current().getAsBoolean()).isPresent()) {
        readAndRetain(result.get().reader(), started.cachedVersion(), prefetch);
      }
    } finally {
      prefetch.content().complete(Optional.empty());
      if (unclaimed.remove(file, prefetch) || !offered) {
        result.ifPresent(it -> it.reader().close());
      }
      result.ifPresent(it -> byReader.remove(it.reader()));
      result.ifPresent(it -> Objects.requireNonNull(deferredEviction.getAndSet(it.evict())).run());
      filePermits.release();
    }
  }

  /// Skips files that are being modified or are empty: an aborted writer cannot remove its new file
  /// once another client has opened it.
  private static boolean isStable(CachedFiles cache, String path) {
    try {
      LeasedStatus found = cache.lookup(path);
      return found.untilNanos() - System.nanoTime() > 0 && found.status().size() > 0;
    } catch (SkerryException e) {
      return false;
    }
  }

  private void readAndRetain(FileReader reader, long cachedVersion, Prefetch prefetch) {
    boolean shouldRead =
        reader.status().version() != cachedVersion && reader.size() <= MAX_FILE_BYTES;
    int size = shouldRead && bytePermits.tryAcquire((int) reader.size()) ? (int) reader.size() : 0;
    try {
      prefetch.content().complete(size == 0 ? Optional.empty() : read(reader, size));
      prefetch.done().completeOnTimeout(true, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } finally {
      bytePermits.release(size);
    }
  }

  private static Optional<byte[]> read(FileReader reader, int size) {
    try {
      byte[] content = new byte[size];
      reader.read(0, content, 0, size);
      return Optional.of(content);
    } catch (SkerryException | IllegalStateException e) {
      return Optional.empty();
    }
  }

  /// Returns a future that completes with an empty result on timeout.
  static <T> CompletableFuture<Optional<T>> futureWithTimeout() {
    return new CompletableFuture<Optional<T>>()
        .completeOnTimeout(Optional.empty(), TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// Like {@link FileSystem#openWithLease}, but uses a prefetched reader if one is still valid.
  public FileReader openWithLease(FileSystem userFiles, String path) throws SkerryException {
    Prefetch prefetch = unclaimed.remove(new Key(userFiles, path));
    if (prefetch != null) {
      Optional<PrefetchedFile> result = prefetch.open().join();
      if (result.isPresent() && result.get().current().getAsBoolean()) {
        return result.get().reader();
      }
      result.ifPresent(it -> it.reader().close());
      prefetch.done().complete(true);
    }
    return userFiles.openWithLease(path);
  }

  /// Returns the file's complete data if it is being prefetched, waiting for it if necessary.
  public Optional<byte[]> content(FileReader reader) {
    return Optional.ofNullable(byReader.get(reader)).flatMap(prefetch -> prefetch.content().join());
  }

  /// Frees the data prefetched for a reader.
  public void release(FileReader reader) {
    Optional.ofNullable(byReader.get(reader)).ifPresent(prefetch -> prefetch.done().complete(true));
  }
}
