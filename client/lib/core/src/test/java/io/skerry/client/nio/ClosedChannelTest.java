package io.skerry.client.nio;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests closing and interrupting channels while a read is blocked on unresponsive storage nodes.
@Timeout(60)
final class ClosedChannelTest {
  private static final int LENGTH = 100_000;

  private FakeCluster cluster;
  private FileSystem fileSystem;
  private Path file;

  @SuppressWarnings("NullAway.Init")
  ClosedChannelTest() {}

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster();
    // A read that is not aborted never ends.
    var config = cluster.config().withCallTimeout(Duration.ofDays(1));
    fileSystem = FileSystems.newFileSystem(URI.create("skerry://fake/"), Map.of("client", config));
    file = fileSystem.getPath("/demo/file");
    try (FileWriter writer =
        cluster.skerry().files().create("/demo/file", CreateOptions.defaults())) {
      writer.write(new byte[LENGTH]);
    }
  }

  @AfterEach
  void stop() throws Exception {
    fileSystem.close();
    cluster.close();
  }

  private interface ReadAction {
    void run() throws Exception;
  }

  private int totalReads() {
    return cluster.storages().stream().mapToInt(FakeStorage::reads).sum();
  }

  /// Starts a read on a new thread and returns once it has reached an unresponsive node.
  private CompletableFuture<Void> startBlockedRead(
      CompletableFuture<Thread> reader, ReadAction action) {
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.UNRESPONSIVE));
    int before = totalReads();
    CompletableFuture<Void> result = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            action.run();
            result.complete(null);
          } catch (Exception e) {
            result.completeExceptionally(e);
          }
        });
    thread.setDaemon(true);
    reader.complete(thread);
    thread.start();
    await().atMost(Duration.ofMinutes(1)).until(() -> totalReads() > before);
    return result;
  }

  private static Throwable failure(CompletableFuture<Void> result) {
    ExecutionException failed = assertThrows(ExecutionException.class, result::get);
    return Objects.requireNonNull(failed.getCause());
  }

  @Test
  void closeAbortsBlockedReads() throws Exception {
    for (boolean positional : new boolean[] {true, false}) {
      FileChannel channel = FileChannel.open(file);
      ByteBuffer buffer = ByteBuffer.allocate(LENGTH);
      CompletableFuture<Void> result =
          startBlockedRead(
              new CompletableFuture<>(),
              () -> assertTrue((positional ? channel.read(buffer, 0) : channel.read(buffer)) > 0));
      channel.close();
      assertInstanceOf(AsynchronousCloseException.class, failure(result));
      assertFalse(channel.isOpen());
    }
  }

  @Test
  void anInterruptClosesTheChannel() throws Exception {
    FileChannel channel = FileChannel.open(file);
    CompletableFuture<Thread> reader = new CompletableFuture<>();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    CompletableFuture<Void> result =
        startBlockedRead(
            reader,
            () -> {
              try {
                channel.read(ByteBuffer.allocate(LENGTH));
              } finally {
                interrupted.complete(Thread.currentThread().isInterrupted());
              }
            });
    reader.get().interrupt();
    assertInstanceOf(ClosedByInterruptException.class, failure(result));
    assertTrue(interrupted.get());
    assertFalse(channel.isOpen());
  }

  @Test
  void interruptClosesChannelAfterNestedChannelIo(@TempDir Path disk) throws Exception {
    Path other = Files.write(disk.resolve("other"), new byte[10]);
    FileChannel channel = FileChannel.open(file);
    WritableByteChannel broken =
        new DiscardingChannel() {
          @Override
          public int write(ByteBuffer source) throws IOException {
            assertEquals(10, Files.readAllBytes(other).length);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while writing");
          }
        };
    try {
      assertThrows(ClosedByInterruptException.class, () -> channel.transferTo(0, LENGTH, broken));
    } finally {
      assertTrue(Thread.interrupted());
    }
    assertFalse(channel.isOpen());
  }

  @Test
  void closingFileSystemAbortsReads() throws Exception {
    FileChannel channel = FileChannel.open(file);
    CompletableFuture<Void> result =
        startBlockedRead(
            new CompletableFuture<>(),
            () -> channel.transferTo(0, LENGTH, new DiscardingChannel()));
    fileSystem.close();
    assertInstanceOf(AsynchronousCloseException.class, failure(result));
  }

  private static class DiscardingChannel implements WritableByteChannel {
    @Override
    public int write(ByteBuffer source) throws IOException {
      int count = source.remaining();
      source.position(source.limit());
      return count;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void readingAsynchronouslyInAClosedFileSystemFails() throws Exception {
    AsynchronousFileChannel channel = AsynchronousFileChannel.open(file);
    fileSystem.close();
    ExecutionException failed =
        assertThrows(
            ExecutionException.class, () -> channel.read(ByteBuffer.allocate(10), 0).get());
    assertInstanceOf(ClosedChannelException.class, failed.getCause());
  }
}
