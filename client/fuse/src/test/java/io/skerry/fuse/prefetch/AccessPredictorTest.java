package io.skerry.fuse.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Directory d has the inodes from 1,000,000 d + 1 on.
class AccessPredictorTest {
  private static final long DIRECTORY = 1_000_000;

  private final AccessPredictor<Long> forecast = new AccessPredictor<>();
  private final List<Long> asked = new ArrayList<>();
  private FileType type = FileType.REGULAR;
  private long now = Long.MAX_VALUE - 5; // the clock overflows on its way

  private static List<Long> inodes(long directory, int count) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> directory * DIRECTORY + i).toList();
  }

  private static List<Long> shuffled(List<Long> inodes) {
    List<Long> shuffled = new ArrayList<>(inodes);
    Collections.shuffle(shuffled, new Random(1));
    return shuffled;
  }

  private void list(List<Long> inodes) {
    long directory = inodes.getFirst() / DIRECTORY;
    forecast.onListingStart(directory);
    inodes.forEach(inode -> forecast.onEntryListed(directory, "n" + inode, inode, type));
  }

  /// Answers how many had not been asked for ahead.
  private int open(List<Long> inodes, long millisEach) {
    int missed = 0;
    for (long inode : inodes) {
      missed += asked.contains(inode) ? 0 : 1;
      now += Duration.ofMillis(millisEach).toNanos();
      forecast.onOpen(inode / DIRECTORY, inode, type, now).forEach(next -> asked.add(next.inode()));
    }
    return missed;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whoGoesInOrderWaitsForThreeAndNoneIsAskedForTwice(boolean byNumbers) {
    List<Long> listed = shuffled(inodes(1, 500));
    list(listed);
    assertEquals(3, open(byNumbers ? inodes(1, 500) : listed, 10));
    assertEquals(497, asked.size());
  }

  @Test
  void inTheNextDirectoryHeWaitsForOne() {
    list(inodes(1, 10));
    list(inodes(2, 10));
    assertEquals(3, open(inodes(1, 10), 10));
    assertEquals(1, open(inodes(2, 10), 10));
  }

  @Test
  void nothingIsAskedForWhoJumpsRepeatsOrHasNotListed() {
    list(inodes(1, 10_000));
    var _ = open(shuffled(inodes(1, 10_000)).subList(0, 500), 10);
    list(inodes(2, 10));
    var _ = open(Collections.nCopies(10, 2 * DIRECTORY + 1), 10);
    var _ = open(inodes(3, 10), 10);
    assertEquals(List.of(), asked);
  }

  @ParameterizedTest
  @CsvSource({"1, 32", "300, 7", "1100, 0"})
  void noMoreAreAskedForThanHeReachesInTime(long millisEach, int ahead) {
    list(inodes(1, 500));
    var _ = open(inodes(1, 100), millisEach);
    asked.removeAll(inodes(1, 100));
    assertEquals(ahead, asked.size());
  }

  @Test
  void fewLargeDirectoriesAreListedAhead() {
    type = FileType.DIRECTORY;
    list(inodes(1, 100));
    list(inodes(2, 3_000));
    var _ = open(inodes(1, 50), 1);
    assertEquals(DIRECTORY + 52, asked.getLast());
  }

  @Test
  void oldListingsMakeWay() {
    list(inodes(1, 10));
    list(inodes(2, 2 * AccessPredictor.MAX_ENTRIES));
    assertEquals(10, open(inodes(1, 10), 10));
    assertEquals(3, open(inodes(2, 10), 10));
  }
}
