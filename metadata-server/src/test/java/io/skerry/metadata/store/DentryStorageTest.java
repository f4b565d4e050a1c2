package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P2: a view shows the dentries as of its log index, whether they come from unflushed rows, the
/// cache or the database. Checked against an in-memory model.
final class DentryStorageTest {
  private static final GroupIdentity IDENTITY = new GroupIdentity("skerry-test", 1, 7);
  private static final int ENTRIES = 600;
  private static final int NAMES = 3;

  /// Only the newest directories are used, so that rows are read often enough to be cached.
  private static final int DIRECTORIES = 4;

  @TempDir private Path directory;

  private final MemoryStore model = new MemoryStore();
  private long lastInode = DIRECTORIES;

  private record Snapshot(StoreView view, MemoryStore rows, long lastInode) {}

  /// The follower misses some entries and loads a checkpoint instead.
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void leaderAndFollowerViewsMatchModel(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Snapshot> open = new ArrayList<>();
    try (MetadataStore leader = open("leader");
        MetadataStore follower = open("follower")) {
      for (long index = 1; index <= ENTRIES; index++) {
        List<Change> changes = changes(index, random);
        model.commit(index, changes);
        LogEntryCodec.Entry entry = LogEntryCodec.entry(IDENTITY, changes);
        leader.commit(index, entry.changes());
        open.add(new Snapshot(leader.view(), model.copy(), lastInode));
        if (index % 200 == 100) {
          Path checkpoint = directory.resolve("checkpoint-" + index);
          leader.checkpoint(checkpoint);
          assertTrue(follower.load(checkpoint));
        } else if (index % 200 < 80 || index % 200 > 100) {
          ByteBuffer sent = ByteBuffer.wrap(LogEntryCodec.encode(entry));
          follower.commit(index, LogEntryCodec.decode(sent).changes());
        }
        if (follower.appliedIndex() == index) {
          open.add(new Snapshot(follower.view(), model.copy(), lastInode));
        }
        for (int i = 0; i < 4; i++) {
          assertMatchesModel(open.get(random.nextInt(open.size())));
        }
        while (open.size() > 12) {
          open.remove(random.nextInt(open.size())).view().close();
        }
      }
    } finally {
      open.forEach(snapshot -> snapshot.view().close());
    }
  }

  /// Returns random changes. An occasional range deletion forces both the earlier rows and its own
  /// entry into the database.
  private List<Change> changes(long index, SplittableRandom random) {
    Map<RowKey<?>, Change> rows = new TreeMap<>();
    if (random.nextInt(5) == 0) {
      Counter counter = new Counter(Counter.Kind.INODE, 1, ++lastInode);
      rows.put(counter.key(), new Change.Put(counter));
    }
    for (int i = 0; i < 2; i++) {
      Dentry row = dentry(lastInode - random.nextInt(DIRECTORIES), random.nextInt(NAMES), index);
      rows.put(
          row.key(), random.nextInt(3) > 0 ? new Change.Put(row) : new Change.Delete(row.key()));
    }
    List<Change> changes = new ArrayList<>(rows.values());
    if (random.nextInt(6) == 0) {
      changes.addFirst(new Change.DeleteRange(FeedBatch.key(1, 0), FeedBatch.key(1, index)));
    }
    return changes;
  }

  private static void assertMatchesModel(Snapshot snapshot) {
    for (long parent = snapshot.lastInode();
        parent > snapshot.lastInode() - DIRECTORIES;
        parent--) {
      for (int number = 0; number < NAMES; number++) {
        RowKey<Dentry> key = dentry(parent, number, 1).key();
        Optional<Dentry> row = snapshot.rows().get(key);
        assertEquals(row, snapshot.view().fromMemory(key).orElse(row));
        assertEquals(row, snapshot.view().get(key));
      }
      assertEquals(
          snapshot.rows().scan(Dentry.of(1, new InodeId(parent)), NAMES),
          snapshot.view().scan(Dentry.of(1, new InodeId(parent)), NAMES));
    }
  }

  @Test
  void memoryLookupOfDiskOnlyRowIsUnknownRatherThanAbsent() throws IOException {
    // The first block is read when the database is opened.
    Dentry[] many = IntStream.range(0, 1_000).mapToObj(i -> dentry(1, i, 7)).toArray(Dentry[]::new);
    Dentry small = many[999];
    ExtendedAttribute large = new ExtendedAttribute(1, new InodeId(1), "user.a", new byte[8_000]);
    try (MetadataStore store = open("a")) {
      commit(store, many);
      commit(store, large);
      store.flush();
    }
    try (MetadataStore store = open("a")) {
      Dentry recent = dentry(2, 1, 8);
      commit(store, recent);
      try (StoreView view = store.view()) {
        assertEquals(Optional.of(Optional.of(recent)), view.fromMemory(recent.key()));
        assertEquals(Optional.empty(), view.fromMemory(small.key()));
        assertEquals(Optional.empty(), view.fromMemory(small.key()), "the miss was not cached");
        assertEquals(Optional.of(small), view.get(small.key()));
        assertEquals(Optional.of(Optional.of(small)), view.fromMemory(small.key()));
        assertEquals(Optional.of(large), view.get(large.key()));
        assertEquals(
            Optional.empty(),
            view.fromMemory(large.key()),
            "large values are stored in blob files");
      }
    }
  }

  private MetadataStore open(String name) {
    return MetadataStore.open(directory.resolve(name), IDENTITY);
  }

  private static void commit(MetadataStore store, Row... rows) {
    List<Change> changes = List.of(rows).stream().<Change>map(Change.Put::new).toList();
    store.commit(store.appliedIndex() + 1, LogEntryCodec.entry(IDENTITY, changes).changes());
  }

  private static Dentry dentry(long parent, int number, long child) {
    return new Dentry(
        1, new InodeId(parent), new Name("n" + number), new InodeId(child), FileType.REGULAR);
  }
}
