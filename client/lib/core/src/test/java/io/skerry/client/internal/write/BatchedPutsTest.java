package io.skerry.client.internal.write;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.fake.FakeCluster;
import io.skerry.client.fake.FakeStorage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Counts the `Put` calls of files that are too large to be inline.
@Timeout(60)
final class BatchedPutsTest {
  private static final int MIB = 1 << 20;

  private final FakeCluster cluster = new FakeCluster();
  private final FakeStorage node = cluster.storages().get(0);
  private final byte[] content = new byte[MIB];

  BatchedPutsTest() throws Exception {
    cluster.files().useLargeChunks();
    new Random(1).nextBytes(content);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void createAll(int files, int bytes, int memoryBytes) throws Exception {
    EntryAttributes mode = EntryAttributes.ofMode(0644);
    List<NewEntry> entries =
        IntStream.range(0, files)
            .mapToObj(i -> NewEntry.file("/demo/f" + i, ByteBuffer.wrap(content, 0, bytes), mode))
            .toList();
    try (Skerry client = Skerry.connect(cluster.config().withMemoryBytes(memoryBytes))) {
      for (CreateOutcome outcome : client.files().createAll(entries)) {
        assertEquals(1, assertInstanceOf(CreateOutcome.Created.class, outcome).runs().size());
      }
    }
  }

  @Test
  void batchFillsEachCall() throws Exception {
    createAll(256, 32 << 10, 256 * MIB);
    assertEquals(List.of(128, 128), node.puts());
  }

  @Test
  void filesOfSeveralFramesShareCalls() throws Exception {
    createAll(8, MIB, 256 * MIB);
    assertEquals(List.of(4, 4), node.puts());
  }

  @Test
  void memoryBudgetLimitsBatches() throws Exception {
    createAll(26, 32 << 10, 4 * MIB);
    assertEquals(List.of(17, 9), node.puts());
  }

  @Test
  void p1OnlyTheChunkWithoutAQuorumIsSentAgain() throws Exception {
    for (FakeStorage storage : cluster.storages()) {
      storage.forge(it -> it.getChunk().getLow() == 3 ? it.setLength(1) : it);
    }
    createAll(20, 32 << 10, 256 * MIB);
    assertEquals(List.of(20, 1), node.puts());
  }

  @Test
  void writerPutsAFileOfOneMib() throws Exception {
    var files = cluster.skerry().files();
    try (FileWriter writer = files.create("/demo/file", CreateOptions.defaults().overwriting())) {
      writer.write(content);
    }

    assertEquals(List.of(1), node.puts());
    try (FileReader reader = files.open("/demo/file")) {
      assertArrayEquals(content, reader.stream().readAllBytes());
    }
  }
}
