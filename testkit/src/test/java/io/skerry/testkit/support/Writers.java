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

/// Background threads that write small files f0, f1, ... to a new directory until closed. Any write
/// error fails the test.
public final class Writers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final FileSystem files;
  private final String directory;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger written = new AtomicInteger();
  private volatile Duration interval = Duration.ZERO;
  private volatile boolean closed;

  private Writers(FileSystem files, String directory) {
    this.files = files;
    this.directory = directory;
  }

  /// @param interval delay between two files in each thread
  public static Writers start(FileSystem files, String directory, int count, Duration interval)
      throws IOException {
    files.createDirectory(directory, 0755);
    Writers writers = new Writers(files, directory);
    writers.setInterval(interval);
    for (int i = 0; i < count; i++) {
      writers.threads.add(Thread.ofPlatform().daemon().name("writer-" + i).start(writers::run));
    }
    return writers;
  }

  public void setInterval(Duration newInterval) {
    interval = newInterval;
  }

  private void run() {
    try {
      while (!closed) {
        int i = started.getAndIncrement();
        // Create on commit, so that a concurrent backup never contains an empty file.
        CreateOptions options = CreateOptions.defaults().creatingOnCommit();
        try (FileWriter writer = files.create(directory + "/f" + i, options)) {
          writer.write(content(i));
        }
        written.incrementAndGet();
        LockSupport.parkNanos(interval.toNanos());
      }
    } catch (IOException | RuntimeException e) {
      failures.add(e);
    }
  }

  private static byte[] content(int i) {
    return Contents.of(i, 100 + i % 1_000);
  }

  /// Returns the number of acknowledged files.
  public int written() {
    return written.get();
  }

  /// Waits until a write that starts after this call is acknowledged.
  public void awaitMore() {
    int before = started.get();
    await().atMost(TIMEOUT).until(() -> written() > before || !failures.isEmpty());
    requireNoFailure();
  }

  /// Verifies that the directory contains exactly the first `count` files, with the correct data.
  public static void check(FileSystem files, String directory, int count) throws IOException {
    assertEquals(count, files.list(directory).toList().size());
    for (int i = 0; i < count; i++) {
      assertArrayEquals(content(i), Contents.read(files, directory + "/f" + i), "f" + i);
    }
  }

  private void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw new IllegalStateException("a writer failed", failures.element());
    }
  }

  @Override
  public void close() {
    closed = true;
    await().atMost(TIMEOUT).until(() -> threads.stream().noneMatch(Thread::isAlive));
    requireNoFailure();
  }
}
