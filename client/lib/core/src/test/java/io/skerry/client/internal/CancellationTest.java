package io.skerry.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.client.internal.write.ContentWriter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Cancellation and failure affect only the operation concerned.
@Timeout(60)
final class CancellationTest {
  private static final String PATH = "/demo/file";
  private final FakeCluster cluster = new FakeCluster();
  private final byte[] content = new byte[10_000];

  CancellationTest() throws Exception {}

  @AfterEach
  void stop() {
    cluster.close();
  }

  private FileReader writeAndOpen() throws IOException {
    try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
      writer.write(content);
    }
    return cluster.skerry().files().open(PATH);
  }

  @Test
  void ignoresCancellationOfCallersGrpcContext() throws Exception {
    Context.CancellableContext handler = Context.current().withCancellation();
    handler.close();
    try (FileReader reader = handler.call(this::writeAndOpen)) {
      assertArrayEquals(content, handler.call(() -> reader.stream().readAllBytes()));
    }
  }

  @Test
  void closingStreamCancelsReadButKeepsFileOpen() throws Exception {
    try (FileReader reader = writeAndOpen()) {
      cluster.storages().forEach(storage -> storage.setBehavior(Behavior.UNRESPONSIVE));
      InputStream stream = reader.stream();
      FutureTask<Integer> read = new FutureTask<>(stream::read);
      new Thread(read).start();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.skerry().statistics().hedgedReads() > 0);
      stream.close();
      String reason = assertThrows(ExecutionException.class, read::get).toString();
      assertTrue(reason.contains("closed"), reason);

      cluster.storages().forEach(storage -> storage.setBehavior(Behavior.HEALTHY));
      assertArrayEquals(content, reader.stream().readAllBytes());
    }
  }

  /// An out-of-bounds length stands in for an `OutOfMemoryError` in the middle of a write.
  @Test
  void p3UncheckedExceptionPreventsPartialCommit() throws Exception {
    writeAndOpen().close();
    FileWriter writer =
        cluster.skerry().files().create(PATH, CreateOptions.defaults().overwriting());
    Field inner = writer.getClass().getDeclaredField("content");
    inner.setAccessible(true);
    ContentWriter unchecked = (ContentWriter) inner.get(writer);
    assertThrows(RuntimeException.class, () -> unchecked.write(new byte[1 << 20], 0, 2 << 20));

    assertThrows(IOException.class, writer::close);
    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      assertArrayEquals(content, reader.stream().readAllBytes());
    }
  }
}
