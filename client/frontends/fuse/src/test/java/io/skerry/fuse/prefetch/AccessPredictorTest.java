package io.skerry.fuse.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/// The children of directory `d` have inode IDs starting at `1_000_000 * d + 1`.
class AccessPredictorTest {
  private static final long IDS_PER_DIRECTORY = 1_000_000;

  private final AccessPredictor<Long> predictor = new AccessPredictor<>();
  private final List<Long> prefetched = new ArrayList<>();
  private FileType type = FileType.REGULAR;
  private long now = Long.MAX_VALUE - 5; // overflows during the test

  private static List<Long> inodes(long directory, int count) {
    return LongStream.rangeClosed(1, count)
        .mapToObj(i -> directory * IDS_PER_DIRECTORY + i)
        .toList();
  }

  private static List<Long> shuffled(List<Long> inodes) {
    List<Long> shuffled = new ArrayList<>(inodes);
    Collections.shuffle(shuffled, new Random(1));
    return shuffled;
  }

  private void list(List<Long> inodes) {
    long directory = inodes.getFirst() / IDS_PER_DIRECTORY;
    predictor.onListingStart(directory);
    inodes.forEach(inode -> predictor.onEntryListed(directory, "n" + inode, inode, type));
  }

  /// Opens the inodes and returns how many had not been prefetched.
  private int open(List<Long> inodes, long millisEach) {
    int missed = 0;
    for (long inode : inodes) {
      missed += prefetched.contains(inode) ? 0 : 1;
      now += Duration.ofMillis(millisEach).toNanos();
      predictor
          .onOpen(inode / IDS_PER_DIRECTORY, inode, type, now)
          .forEach(next -> prefetched.add(next.inode()));
    }
    return missed;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sequentialScanMissesThreeFilesAndPrefetchesRestOnce(boolean inodeOrder) {
    List<Long> listed = shuffled(inodes(1, 500));
    list(listed);
    assertEquals(3, open(inodeOrder ? inodes(1, 500) : listed, 10));
    assertEquals(497, prefetched.size());
  }

  @Test
  void scanOfNextDirectoryMissesOneFile() {
    list(inodes(1, 10));
    list(inodes(2, 10));
    assertEquals(3, open(inodes(1, 10), 10));
    assertEquals(1, open(inodes(2, 10), 10));
  }

  @Test
  void randomRepeatedOrUnlistedOpensDoNotPrefetch() {
    list(inodes(1, 10_000));
    var _ = open(shuffled(inodes(1, 10_000)).subList(0, 500), 10);
    list(inodes(2, 10));
    var _ = open(Collections.nCopies(10, 2 * IDS_PER_DIRECTORY + 1), 10);
    var _ = open(inodes(3, 10), 10);
    assertEquals(List.of(), prefetched);
  }

  @ParameterizedTest
  @CsvSource({"1, 64", "300, 7", "1100, 0"})
  void prefetchDepthFollowsAccessRate(long millisEach, int depth) {
    list(inodes(1, 500));
    var _ = open(inodes(1, 100), millisEach);
    prefetched.removeAll(inodes(1, 100));
    assertTrue(
        prefetched.size() <= depth && prefetched.size() >= depth * 3 / 4, prefetched::toString);
  }

  @Test
  void filesOfAFastScanArePredictedInBatches() {
    list(inodes(1, 1_000));
    long batches =
        inodes(1, 1_000).stream()
            .filter(inode -> !predictor.onOpen(1L, inode, type, now).isEmpty())
            .count();
    assertTrue(batches < 100, batches + " batches");
  }

  @Test
  void prefetchDepthIsSmallForLargeDirectories() {
    type = FileType.DIRECTORY;
    list(inodes(1, 100));
    list(inodes(2, 3_000));
    var _ = open(inodes(1, 50), 1);
    assertEquals(IDS_PER_DIRECTORY + 52, prefetched.getLast());
  }

  @Test
  void oldListingsAreEvicted() {
    list(inodes(1, 10));
    list(inodes(2, 2 * AccessPredictor.MAX_ENTRIES));
    assertEquals(10, open(inodes(1, 10), 10));
    assertEquals(3, open(inodes(2, 10), 10));
  }
}
