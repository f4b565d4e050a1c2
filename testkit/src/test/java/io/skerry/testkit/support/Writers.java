package io.skerry.testkit.support;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Threads that write small files f0, f1 ... into a new directory until they are closed. No write
/// may fail.
public final class Writers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final FileSystem files;
  private final String directory;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private volatile Duration pause = Duration.ZERO;
  private volatile boolean ended;

  private Writers(FileSystem files, String directory) {
    this.files = files;
    this.directory = directory;
  }

  /// @param pause of each between two files
  public static Writers start(FileSystem files, String directory, int count, Duration pause)
      throws IOException {
    files.createDirectory(directory, 0755);
    Writers writers = new Writers(files, directory);
    writers.pause(pause);
    for (int i = 0; i < count; i++) {
      writers.threads.add(Thread.ofPlatform().daemon().name("writer-" + i).start(writers::run));
    }
    return writers;
  }

  public void pause(Duration between) {
    pause = between;
  }

  private void run() {
    try {
      while (!ended) {
        int i = begun.getAndIncrement();
        // A backup may be taken at any moment, and is to have no file that is still empty.
        CreateOptions whole = CreateOptions.defaults().creatingOnCommit();
        try (FileWriter writer = files.create(directory + "/f" + i, whole)) {
          writer.write(content(i));
        }
        written.incrementAndGet();
        LockSupport.parkNanos(pause.toNanos());
      }
    } catch (IOException | RuntimeException e) {
      failures.add(e);
    }
  }

  private static byte[] content(int i) {
    return Contents.of(i, 100 + i % 1_000);
  }

  /// How many were acknowledged.
  public int written() {
    return written.get();
  }

  /// Waits until a file is acknowledged that is not begun yet.
  public void awaitMore() {
    int before = begun.get();
    await().atMost(TIMEOUT).until(() -> written() > before || !failures.isEmpty());
    requireNoFailure();
  }

  /// The directory has the first so many files, byte for byte, and no others.
  public static void check(FileSystem files, String directory, int count) throws IOException {
    assertEquals(count, files.list(directory).toList().size());
    for (int i = 0; i < count; i++) {
      assertArrayEquals(content(i), Contents.read(files, directory + "/f" + i), "f" + i);
    }
  }

  private void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw new IllegalStateException("a writer has failed", failures.element());
    }
  }

  @Override
  public void close() {
    ended = true;
    await().atMost(TIMEOUT).until(() -> threads.stream().noneMatch(Thread::isAlive));
    requireNoFailure();
  }
}
