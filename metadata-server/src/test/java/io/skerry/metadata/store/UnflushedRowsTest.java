package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.state.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P2, P3: a view shows the state at its log index, however its rows are split between memory and
/// the database. Checked against a sorted map.
final class UnflushedRowsTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("skerry-test", 1, 7);
  private static final long SESSION = 5;
  private static final int ENTRIES = 400;
  private static final int WINDOW = 40;

  @TempDir private Path directory;

  private final NavigableMap<Long, OutcomeRecord> model = new TreeMap<>();

  private record Snapshot(StoreView view, NavigableMap<Long, OutcomeRecord> rows) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void viewsAndReopenedStoreMatchModel(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Snapshot> open = new ArrayList<>();
    try (MetadataStore store = MetadataStore.open(directory, IDENTITY)) {
      for (long index = 1; index <= ENTRIES; index++) {
        byte[] entry = LogEntryCodec.encode(IDENTITY, changes(index, random));
        store.commit(index, LogEntryCodec.decode(ByteBuffer.wrap(entry)).changes());
        if (random.nextInt(100) == 0) {
          store.flush();
        }
        open.add(new Snapshot(store.view(), new TreeMap<>(model)));
        assertEquals(index, open.getLast().view().index());
        assertMatchesModel(open.get(random.nextInt(open.size())), random);
        if (open.size() > 8) {
          open.remove(random.nextInt(open.size())).view().close();
        }
      }
      open.forEach(snapshot -> snapshot.view().close());
    }
    try (MetadataStore reopened = MetadataStore.open(directory, IDENTITY);
        StoreView view = reopened.view()) {
      assertEquals(ENTRIES, view.index());
      assertTrue(model.size() > WINDOW);
      assertEquals(List.copyOf(model.values()), view.scan(from(0), Integer.MAX_VALUE));
    }
  }

  /// Returns random changes. Request numbers increase as in a real session, and some rows are large
  /// enough to fill the buffer quickly.
  private List<Change> changes(long index, SplittableRandom random) {
    List<Change> changes = new ArrayList<>();
    if (random.nextInt(60) == 0) {
      changes.add(new Change.DeleteRange(key(index + 5), key(index + 20)));
      model.subMap(index + 5, index + 20).clear();
    }
    for (long number : random.longs(6, index, index + WINDOW).sorted().distinct().toArray()) {
      if (random.nextBoolean()) {
        String text = "x".repeat(random.nextInt(10) == 0 ? UnflushedRows.MAX_BYTES / 10 : 1);
        OutcomeRecord row = new OutcomeRecord(SESSION, number, 0, text, List.of(index), List.of());
        changes.add(new Change.Put(row));
        model.put(number, row);
      } else {
        changes.add(new Change.Delete(key(number)));
        model.remove(number);
      }
    }
    return changes;
  }

  private static void assertMatchesModel(Snapshot snapshot, SplittableRandom random) {
    long first = Math.max(0, snapshot.view().index() - random.nextInt(WINDOW));
    int limit = random.nextInt(WINDOW);
    assertEquals(
        snapshot.rows().tailMap(first).values().stream().limit(limit).toList(),
        snapshot.view().scan(from(first), limit));
    List<Long> numbers = LongStream.range(first, first + 2L * limit).boxed().toList();
    List<Optional<OutcomeRecord>> rows =
        numbers.stream().map(number -> Optional.ofNullable(snapshot.rows().get(number))).toList();
    List<RowKey<OutcomeRecord>> keys = numbers.stream().map(UnflushedRowsTest::key).toList();
    assertEquals(rows, snapshot.view().getAll(keys));
    assertEquals(rows, keys.stream().map(snapshot.view()::get).toList());
  }

  private static RowKey<OutcomeRecord> key(long number) {
    return OutcomeRecord.key(SESSION, number);
  }

  private static RowRange<OutcomeRecord> from(long number) {
    return new RowRange<>(Table.OUTCOME, new byte[0], key(number).bytes());
  }
}
