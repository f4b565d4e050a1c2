package io.skerry.fuse.prefetch;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.CachedFiles.OpenedAhead;
import io.skerry.client.spi.LeasedStatus;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Opens files speculatively and reads the small ones. A prefetched reader is used only while a
/// delegation guarantees that a new open would return the same result. Errors are ignored; the
/// application's own request repeats the call and reports them. Thread-safe.
public final class PrefetchedFiles {
  /// Matches the kernel's read-ahead size.
  private static final int MAX_FILE_BYTES = 512 << 10;

  private static final int MAX_BYTES = 32 << 20;
  private static final int MAX_FILES = 256;

  /// Bounds both the wait for a prefetch and the time its result is retained.
  private static final long LIFE_SECONDS = 4;

  private final Map<FileAt, Early> waiting = new ConcurrentHashMap<>();
  private final Map<FileReader, Early> opened = new ConcurrentHashMap<>();
  private final Semaphore files = new Semaphore(MAX_FILES);
  private final Semaphore bytes = new Semaphore(MAX_BYTES);

  /// Evicts the latest finished prefetch from the metadata cache. One entry always stays cached;
  /// otherwise the client would return the delegations that all these opens share, invalidating
  /// those in flight.
  private final AtomicReference<Runnable> forgetLast = new AtomicReference<>(() -> {});

  /// A path in one user's view.
  private record FileAt(FileSystem as, String path) {}

  /// One prefetch, which has its own thread until it is done. The thread that removes it from
  /// `unclaimed` must close its reader.
  private record Early(
      CompletableFuture<Optional<OpenedAhead>> open,
      CompletableFuture<Optional<byte[]>> content,
      CompletableFuture<Boolean> done) {}

  /// Starts a prefetch unless too many are active.
  ///
  /// @param cachedVersion version already in the page cache, which need not be read
  void begin(FileSystem as, String path, long known) {
    if (files.tryAcquire()) {
      FileAt file = new FileAt(as, path);
      Early early = new Early(promise(), promise(), new CompletableFuture<>());
      if (waiting.putIfAbsent(file, early) == null) {
        Thread.ofVirtual().name("prefetch-file").start(() -> live(file, known, early));
      } else {
        files.release();
      }
    }
  }

  private void live(FileAt file, long known, Early early) {
    Optional<OpenedAhead> ahead = Optional.empty();
    boolean offered = false;
    try {
      ahead = open(file);
      ahead.ifPresent(it -> opened.put(it.reader(), early));
      offered = early.open().complete(ahead);
      if (offered && ahead.filter(it -> it.current().getAsBoolean()).isPresent()) {
        keep(ahead.get().reader(), known, early);
      }
    } finally {
      early.content().complete(Optional.empty());
      if (waiting.remove(file, early) || !offered) {
        ahead.ifPresent(it -> it.reader().close());
      }
      ahead.ifPresent(it -> opened.remove(it.reader()));
      ahead.ifPresent(it -> Objects.requireNonNull(forgetLast.getAndSet(it.forget())).run());
      files.release();
    }
  }

  /// Skips files that are being modified or are empty: an aborted writer cannot remove its new file
  /// once another client has opened it.
  private static Optional<OpenedAhead> open(FileAt file) {
    try {
      LeasedStatus found = CachedFiles.of(file.as()).find(file.path());
      return found.untilNanos() - System.nanoTime() > 0 && found.status().size() > 0
          ? CachedFiles.of(file.as()).openAhead(file.path())
          : Optional.empty();
    } catch (SkerryException | IllegalStateException e) {
      return Optional.empty(); // IllegalStateException: the mount is shutting down
    }
  }

  private void keep(FileReader reader, long known, Early early) {
    boolean wanted = reader.status().version() != known && reader.size() <= MAX_FILE_BYTES;
    int size = wanted && bytes.tryAcquire((int) reader.size()) ? (int) reader.size() : 0;
    try {
      early.content().complete(size == 0 ? Optional.empty() : read(reader, size));
      early.done().completeOnTimeout(true, LIFE_SECONDS, TimeUnit.SECONDS).join();
    } finally {
      bytes.release(size);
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
  static <T> CompletableFuture<Optional<T>> promise() {
    return new CompletableFuture<Optional<T>>()
        .completeOnTimeout(Optional.empty(), LIFE_SECONDS, TimeUnit.SECONDS);
  }

  /// Like {@link FileSystem#openWithLease}, but uses a prefetched reader if one is still valid.
  public FileReader openHeld(FileSystem as, String path) throws SkerryException {
    Early early = waiting.remove(new FileAt(as, path));
    if (early != null) {
      Optional<OpenedAhead> ahead = early.open().join();
      if (ahead.isPresent() && ahead.get().current().getAsBoolean()) {
        return ahead.get().reader();
      }
      ahead.ifPresent(it -> it.reader().close());
      early.done().complete(true);
    }
    return as.openHeld(path);
  }

  /// Returns the file's complete data if it is being prefetched, waiting for it if necessary.
  public Optional<byte[]> content(FileReader reader) {
    return Optional.ofNullable(opened.get(reader)).flatMap(early -> early.content().join());
  }

  /// Frees the data prefetched for a reader.
  public void forget(FileReader reader) {
    Optional.ofNullable(opened.get(reader)).ifPresent(early -> early.done().complete(true));
  }
}
