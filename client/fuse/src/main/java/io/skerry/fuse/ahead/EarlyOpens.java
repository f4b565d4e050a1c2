package io.skerry.fuse.ahead;

import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.KeptFiles.OpenedAhead;
import io.skerry.client.SkerryException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Files that are opened, and read if they are small, before a program asks for them. One is given
/// out only while the service vouches that opening it now would give the same. Whatever fails here
/// is done again for the program, which then hears why.
public final class EarlyOpens {
  /// What the kernel reads ahead in any file.
  private static final int FILE_BYTES_MAX = 512 << 10;

  private static final int BYTES_MAX = 32 << 20;
  private static final int FILES_MAX = 256;

  /// Nobody waits for one any longer, and nothing is left of it then.
  private static final long LIFE_SECONDS = 4;

  private final Map<FileAt, CompletableFuture<Optional<OpenedAhead>>> waiting =
      new ConcurrentHashMap<>();
  private final Map<FileReader, CompletableFuture<Optional<byte[]>>> contents =
      new ConcurrentHashMap<>();
  private final Semaphore files = new Semaphore(FILES_MAX);
  private final Semaphore bytes = new Semaphore(BYTES_MAX);

  /// A path as somebody may use it.
  private record FileAt(FileSystem as, String path) {}

  /// Does nothing if too many are waiting.
  ///
  /// @param known version of the content that need not be read
  void begin(FileSystem as, String path, long known) {
    if (!files.tryAcquire()) {
      return;
    }
    FileAt file = new FileAt(as, path);
    CompletableFuture<Optional<OpenedAhead>> open = promise();
    if (waiting.putIfAbsent(file, open) != null) {
      files.release();
      return;
    }
    Thread.ofVirtual().name("open-ahead").start(() -> open(file, known, open));
  }

  private void open(FileAt file, long known, CompletableFuture<Optional<OpenedAhead>> open) {
    Optional<OpenedAhead> opened = Optional.empty();
    try {
      var _ = file.as().find(file.path()); // the kernel will, and a listing is not kept for ever
      opened = file.as().kept().openAhead(file.path());
      opened
          .map(OpenedAhead::reader)
          .filter(it -> it.status().version() != known)
          .ifPresent(this::read);
    } catch (SkerryException | IllegalStateException e) {
      // Or the mount is ending.
    } finally {
      if (!open.complete(opened)) {
        opened.ifPresent(this::close);
      }
      afterLife(
          () -> {
            if (waiting.remove(file, open)) {
              files.release();
              open.join().ifPresent(this::close);
            }
          });
    }
  }

  private void read(FileReader reader) {
    if (reader.size() <= FILE_BYTES_MAX && bytes.tryAcquire((int) reader.size())) {
      CompletableFuture<Optional<byte[]>> content = promise();
      contents.put(reader, content);
      Thread.ofVirtual().name("read-ahead").start(() -> content.complete(all(reader)));
      afterLife(() -> forget(reader));
    }
  }

  private static Optional<byte[]> all(FileReader reader) {
    try {
      byte[] content = new byte[(int) reader.size()];
      reader.read(0, content, 0, content.length);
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

  private static void afterLife(Runnable task) {
    CompletableFuture.delayedExecutor(LIFE_SECONDS, TimeUnit.SECONDS).execute(task);
  }

  /// As {@link FileSystem#openHeld}.
  public FileReader openHeld(FileSystem as, String path) throws SkerryException {
    CompletableFuture<Optional<OpenedAhead>> open = waiting.remove(new FileAt(as, path));
    if (open != null) {
      Optional<OpenedAhead> opened = open.join();
      files.release();
      if (opened.isPresent() && opened.get().current().getAsBoolean()) {
        return opened.get().reader();
      }
      opened.ifPresent(this::close);
    }
    return as.openHeld(path);
  }

  /// All bytes of an open file, if they are being read ahead.
  public Optional<byte[]> content(FileReader reader) {
    return Optional.ofNullable(contents.get(reader)).flatMap(CompletableFuture::join);
  }

  /// They are needed no more.
  public void forget(FileReader reader) {
    if (contents.remove(reader) != null) {
      bytes.release((int) reader.size());
    }
  }

  private void close(OpenedAhead opened) {
    opened.reader().close();
    forget(opened.reader());
  }
}
