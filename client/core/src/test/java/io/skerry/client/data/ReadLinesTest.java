package io.skerry.client.data;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.SkerryException;
import io.skerry.client.played.PlayedCluster;
import io.skerry.client.played.PlayedLines;
import io.skerry.client.played.PlayedLines.Habit;
import io.skerry.client.played.PlayedStorage;
import io.skerry.client.played.PlayedStorage.Mood;
import io.skerry.client.played.PlayedStorage.Trick;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Short reads follow each other in calls that stay, and get the same bytes whatever comes of it.
@Timeout(120)
final class ReadLinesTest {
  private static final String PATH = "/demo/file";

  /// Of several blocks, each of which a played node sends in a frame of its own.
  private static final int READ_BYTES = 70_000;

  private final Random random = new Random(1);
  private final byte[] content = new byte[FileRange.BYTES_MAX];
  private PlayedCluster cluster;
  private Skerry skerry;
  private FileReader reader;

  @BeforeEach
  void write() throws Exception {
    random.nextBytes(content);
    cluster = new PlayedCluster();
    cluster.files().chunkBytes(content.length);
    skerry = Skerry.connect(cluster.config().withCallTimeout(Duration.ofSeconds(30)));
    CreateOptions options = CreateOptions.defaults().withAllReceipts();
    try (FileWriter writer = skerry.files().create(PATH, options)) {
      writer.write(content);
    }
    reader = skerry.files().open(PATH);
  }

  @AfterEach
  void close() throws Exception {
    reader.close();
    skerry.close();
    cluster.close();
  }

  private int all(ToIntFunction<PlayedLines> count) {
    return cluster.storages().stream().map(PlayedStorage::lines).mapToInt(count).sum();
  }

  private int doubts() {
    return cluster.storages().stream().mapToInt(PlayedStorage::doubts).sum();
  }

  private void read(int length) throws SkerryException {
    int at = random.nextInt(content.length - length);
    byte[] bytes = new byte[length];
    assertEquals(length, reader.read(at, bytes, 0, length));
    assertArrayEquals(Arrays.copyOfRange(content, at, at + length), bytes);
  }

  private void readUntil(BooleanSupplier enough) throws SkerryException {
    while (!enough.getAsBoolean()) {
      read(READ_BYTES);
    }
  }

  /// The node that is asked most, once it is so on a line.
  private PlayedStorage favourite() throws SkerryException {
    readUntil(() -> all(PlayedLines::requests) > 20);
    return Collections.max(cluster.storages(), (one, other) -> one.reads() - other.reads());
  }

  @Test
  void threadsShareFewLinesAndEachGetsItsOwnBytes() throws Exception {
    Callable<Boolean> reads =
        () -> {
          readUntil(() -> all(PlayedLines::requests) > 300 + 3 * all(PlayedLines::opened));
          return true;
        };
    ExecutorService threads = Executors.newFixedThreadPool(4);
    try {
      for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(4, reads))) {
        assertTrue(done.get());
      }
    } finally {
      threads.shutdownNow();
    }
    assertEquals(0, doubts());
  }

  @Test
  void fewReadsAndLongOnesOpenNoLine() throws Exception {
    for (int i = 0; i < ReadLines.READS_BEFORE; i++) {
      read(READ_BYTES);
    }
    for (int i = 0; i < 8; i++) {
      read(600_000);
    }
    assertEquals(0, all(PlayedLines::opened));
  }

  @Test
  void olderNodesAreReadAsBeforeAndNotAskedAgain() throws Exception {
    cluster.storages().forEach(storage -> storage.lines().habit(Habit.UNKNOWN));
    for (int i = 0; i < 10 * ReadLines.READS_BEFORE; i++) {
      read(READ_BYTES);
    }
    int opened = all(PlayedLines::opened);
    assertTrue(opened > 0 && opened < ReadLines.READS_BEFORE, opened + " lines");
    assertEquals(0, doubts());
  }

  @Test
  void aRequestThatMeetsTheEndOfItsLineIsNobodysFault() throws Exception {
    cluster.storages().forEach(storage -> storage.lines().habit(Habit.ENDS_EARLY));
    readUntil(() -> all(PlayedLines::requests) > 20 + all(PlayedLines::opened));
    assertEquals(0, doubts());
  }

  @Test
  void answersThatComeTwiceReachNoOtherReader() throws Exception {
    PlayedStorage node = favourite();
    node.lines().habit(Habit.REPEATS);
    int before = node.lines().cancelled();
    readUntil(() -> node.doubts() > 0 || node.lines().cancelled() > before);
  }

  @ParameterizedTest
  @EnumSource(names = {"SWAPS", "TRUNCATES"})
  void aNodeThatCheatsOnALineIsFoundOut(Trick trick) throws Exception {
    PlayedStorage node = favourite();
    node.trick(trick);
    readUntil(() -> node.doubts() > 0);
  }

  @Test
  void aLineWithHalfAnAnswerIsGivenUp() throws Exception {
    PlayedStorage node = favourite();
    node.trick(Trick.WITHHOLDS);
    int cancelled = node.lines().cancelled();
    int reads = node.reads();
    readUntil(() -> node.reads() > reads);
    // After a minute the played node would close the connection, for its pings.
    await().atMost(Duration.ofSeconds(30)).until(() -> node.lines().cancelled() > cancelled);
  }

  @Test
  void afterARefusalOnALineAnotherNodeIsAsked() throws Exception {
    PlayedStorage node = favourite();
    node.mood(Mood.FAILING);
    int reads = node.reads();
    readUntil(() -> node.reads() > reads);
    assertEquals(0, doubts());
  }
}
