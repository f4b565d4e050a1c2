package io.skerry.metadata.rules.extent;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares [ExtentSearch] with a linear scan.
class ExtentSearchTest {
  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void searchMatchesLinearScan(long seed) {
    Random random = new Random(seed);
    MetadataFixture fixture = new MetadataFixture();
    Inode file = fixture.createFile(ALICE, "f", 0644);
    Overlay state = new Overlay(fixture.store());
    List<Extent> all = new ArrayList<>();
    long end = 0;
    while (all.size() < 500) {
      long offset = end + (random.nextBoolean() ? 0 : size(random));
      all.add(
          new Extent(
              MetadataFixture.NAMESPACE, file.id(), offset, new ChunkId(1, 1), 0, size(random)));
      state.put(all.getLast());
      end = all.getLast().end();
    }

    for (Extent extent : all) {
      for (long start : new long[] {extent.offset(), extent.end() - 1, extent.end()}) {
        ExtentSearch search = new ExtentSearch(state, file, start, /* boundary= */ 0);
        List<Extent> found = new ArrayList<>();
        while (!search.isExhausted()) {
          found.addAll(search.next(1 + random.nextInt(200)));
        }
        assertEquals(all.stream().filter(it -> it.end() > start).toList(), found, "from " + start);
      }
    }
  }

  /// Returns a size that is usually at most 8 KiB, and occasionally up to the maximum chunk size.
  private static int size(Random random) {
    return 1 + random.nextInt(1 << random.nextInt(random.nextInt(30) == 0 ? 27 : 14));
  }
}
