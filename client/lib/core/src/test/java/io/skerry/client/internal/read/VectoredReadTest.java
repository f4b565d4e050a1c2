package io.skerry.client.internal.read;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.ReadRange;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import io.skerry.client.fake.FakeStorage.Behavior;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class VectoredReadTest {
  private static final String PATH = "/demo/file";
  private static final int SIZE = 3_000_000;

  private final byte[] content = new byte[SIZE];
  private FakeCluster cluster;

  @BeforeEach
  void write() throws Exception {
    cluster = new FakeCluster();
    new Random(1).nextBytes(content);
    try (FileWriter writer = cluster.skerry().files().create(PATH, CreateOptions.defaults())) {
      writer.write(content);
    }
  }

  @AfterEach
  void close() throws Exception {
    cluster.close();
  }

  @Test
  void rangesOfAnySizeAndOrderAreFilled() throws Exception {
    Random random = new Random(2);
    List<ReadRange> ranges = new ArrayList<>();
    ranges.add(new ReadRange(0, ByteBuffer.allocate(SIZE)));
    ranges.add(new ReadRange(SIZE, ByteBuffer.allocate(0)));
    for (int i = 0; i < 30; i++) {
      int length = random.nextInt(1 << random.nextInt(21));
      ByteBuffer slice = ByteBuffer.allocate(i + length).position(i).slice();
      ranges.add(new ReadRange(random.nextInt(SIZE - length), slice));
    }

    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      reader.read(ranges);
    }

    for (ReadRange range : ranges) {
      ByteBuffer expected =
          ByteBuffer.wrap(content, (int) range.position(), range.target().limit());
      assertEquals(expected, range.target().flip(), "at " + range.position());
    }
  }

  @Test
  void rangePastEofIsRejectedBeforeReading() throws Exception {
    List<ReadRange> ranges =
        List.of(
            new ReadRange(0, ByteBuffer.allocate(10)),
            new ReadRange(SIZE - 9, ByteBuffer.allocate(10)));

    try (FileReader reader = cluster.skerry().files().open(PATH)) {
      SkerryException failure = assertThrows(SkerryException.class, () -> reader.read(ranges));
      assertEquals(ErrorCode.OUT_OF_RANGE, failure.errorCode());
    }
    assertEquals(0, reads());
  }

  @Test
  void rangesAreFetchedInParallel() throws Exception {
    List<ReadRange> ranges =
        IntStream.range(0, 4)
            .mapToObj(i -> new ReadRange(i * 131_072L, ByteBuffer.allocate(100)))
            .toList();
    cluster.storages().forEach(storage -> storage.setBehavior(Behavior.UNRESPONSIVE));

    FutureTask<Boolean> read;
    try (Skerry patient = Skerry.connect(cluster.config().withCallTimeout(Duration.ofDays(1)));
        FileReader reader = patient.files().open(PATH)) {
      read =
          new FutureTask<>(() -> {
            reader.read(ranges);
            return true;
          });
      new Thread(read).start();
      // No range ever completes, so a sequential reader would request only the first.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              cluster.storages().stream().flatMap(it -> it.readStarts().stream()).distinct().count()
                  == ranges.size());
    }

    assertThrows(ExecutionException.class, read::get);
    ranges.forEach(range -> assertEquals(0, range.target().position()));
  }

  private int reads() {
    return cluster.storages().stream().mapToInt(FakeStorage::reads).sum();
  }
}
