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

/// Files that are opened, and read if they are small, before a program asks for them. One is given
/// out only while the service vouches that opening it now would give the same. Whatever fails here
/// is done again for the program, which then hears why.
public final class PrefetchedFiles {
  /// What the kernel reads ahead in any file.
  private static final int MAX_FILE_BYTES = 512 << 10;

  private static final int MAX_BYTES = 32 << 20;
  private static final int MAX_FILES = 256;

  /// Nobody waits longer for an answer, and no answer for its program.
  private static final long LIFE_SECONDS = 4;

  private final Map<FileAt, Early> waiting = new ConcurrentHashMap<>();
  private final Map<FileReader, Early> opened = new ConcurrentHashMap<>();
  private final Semaphore files = new Semaphore(MAX_FILES);
  private final Semaphore bytes = new Semaphore(MAX_BYTES);

  /// One answer stays in the library's memory. Or that would give back what all opens hang on, and
  /// so make void those that are on their way.
  private final AtomicReference<Runnable> forgetLast = new AtomicReference<>(() -> {});

  /// A path as somebody may use it.
  private record FileAt(FileSystem as, String path) {}

  /// Has a thread of its own until it is done with. Who takes it from those that wait closes it.
  private record Early(
      CompletableFuture<Optional<OpenedAhead>> open,
      CompletableFuture<Optional<byte[]>> content,
      CompletableFuture<Boolean> done) {}

  /// Does nothing if there are too many.
  ///
  /// @param known version of the content that need not be read
  void begin(FileSystem as, String path, long known) {
    if (files.tryAcquire()) {
      FileAt file = new FileAt(as, path);
      Early early = new Early(promise(), promise(), new CompletableFuture<>());
      if (waiting.putIfAbsent(file, early) == null) {
        Thread.ofVirtual().name("open-ahead").start(() -> live(file, known, early));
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

  /// Not what is being changed, nor what is empty: a writer that gives up his new file leaves it
  /// behind if anybody has opened it.
  private static Optional<OpenedAhead> open(FileAt file) {
    try {
      LeasedStatus found = CachedFiles.of(file.as()).find(file.path());
      return found.untilNanos() - System.nanoTime() > 0 && found.status().size() > 0
          ? CachedFiles.of(file.as()).openAhead(file.path())
          : Optional.empty();
    } catch (SkerryException | IllegalStateException e) {
      return Optional.empty(); // or the mount is ending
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

  /// Empty if it is not kept in time.
  static <T> CompletableFuture<Optional<T>> promise() {
    return new CompletableFuture<Optional<T>>()
        .completeOnTimeout(Optional.empty(), LIFE_SECONDS, TimeUnit.SECONDS);
  }

  /// As {@link FileSystem#openHeld}.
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

  /// All bytes of an open file, if they are being read ahead.
  public Optional<byte[]> content(FileReader reader) {
    return Optional.ofNullable(opened.get(reader)).flatMap(early -> early.content().join());
  }

  /// They are needed no more.
  public void forget(FileReader reader) {
    Optional.ofNullable(opened.get(reader)).ifPresent(early -> early.done().complete(true));
  }
}
