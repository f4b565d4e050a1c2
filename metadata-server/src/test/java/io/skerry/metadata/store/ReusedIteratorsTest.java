package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.state.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans agree with a sorted map although they share iterators and remember empty ranges.
final class ReusedIteratorsTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("skerry-test", 1, 7);
  private static final int SESSIONS = 300;
  private static final int NUMBERS = 20;

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void scansInAnyOrderMatchTheModel(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    NavigableMap<Long, OutcomeRecord> model = new TreeMap<>();
    try (MetadataStore store = MetadataStore.open(directory, IDENTITY)) {
      for (long index = 1; index <= 30; index++) {
        byte[] entry = LogEntryCodec.encode(IDENTITY, changes(model, random));
        store.commit(index, LogEntryCodec.decode(ByteBuffer.wrap(entry)).changes());
        if (random.nextInt(3) == 0) {
          store.flush();
        }
        try (StoreView view = store.view()) {
          view.reuseIterators();
          for (long session = 0, i = 0; i < 500; i++) {
            session =
                random.nextBoolean()
                    ? random.nextInt(SESSIONS)
                    : Math.max(0, session + random.nextInt(-2, 3));
            long first = random.nextInt(NUMBERS);
            int limit = random.nextInt(1, 8);
            RowRange<OutcomeRecord> range = new KeyBytes().int64(session).range(Table.OUTCOME);
            assertEquals(
                model.subMap(session * NUMBERS + first, (session + 1) * NUMBERS).values().stream()
                    .limit(limit)
                    .toList(),
                view.scan(range.startingAt(OutcomeRecord.key(session, first)), limit));
          }
        }
      }
    }
  }

  /// The rows are large enough to span many blocks, and leave every third session empty.
  private static List<Change> changes(Map<Long, OutcomeRecord> model, SplittableRandom random) {
    List<Change> changes = new ArrayList<>();
    for (long at : random.longs(300, 0, SESSIONS * NUMBERS).sorted().distinct().toArray()) {
      var row =
          new OutcomeRecord(
              at / NUMBERS,
              at % NUMBERS,
              0,
              "x".repeat(500),
              List.of(random.nextLong(9)),
              List.of());
      if (at / NUMBERS % 3 != 0 && random.nextBoolean()) {
        changes.add(new Change.Put(row));
        model.put(at, row);
      } else {
        changes.add(new Change.Delete(row.key()));
        model.remove(at);
      }
    }
    return changes;
  }
}
