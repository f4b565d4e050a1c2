package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.RowCodec;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// P2: the filter excludes no name that was ever there, and most that were not.
final class YoungNamesTest {
  private final YoungNames names = new YoungNames();

  private static RowKey<Dentry> key(int namespace, long parent, int name) {
    return Dentry.key(namespace, new InodeId(parent), new Name("n" + name));
  }

  private static EncodedChange put(RowKey<Dentry> key) {
    return new EncodedChange(Table.DENTRY, key.bytes(), new byte[0], /* delete= */ false);
  }

  private static EncodedChange count(Counter.Kind kind, int namespace, long last) {
    Counter row = new Counter(kind, namespace, last);
    return new EncodedChange(
        Table.COUNTER, row.key().bytes(), RowCodec.encode(row), /* delete= */ false);
  }

  @Test
  void onlyDirectoriesBehindTheFirstCountOfTheirNamespaceAreYoung() {
    names.add(List.of(count(Counter.Kind.INODES_LIVE, 1, 3)));
    assertFalse(names.excludes(key(1, 11, 0)));
    names.add(List.of(count(Counter.Kind.INODE, 1, 10)));
    names.add(List.of(count(Counter.Kind.INODE, 1, 20)));

    assertTrue(names.excludes(key(1, 11, 0)));
    assertFalse(names.excludes(key(1, 10, 0)));
    assertFalse(names.excludes(key(2, 11, 0)));
    assertFalse(names.excludes(new RowKey<>(Table.EXTENT, key(1, 11, 0).bytes())));
  }

  @Test
  void aFullFilterStillExcludesMostAndThenAllDirectoriesAreOld() {
    names.add(List.of(count(Counter.Kind.INODE, 1, 10)));
    names.add(IntStream.range(0, YoungNames.NAMES_MAX).mapToObj(i -> put(key(1, 11, i))).toList());
    long excluded = IntStream.range(0, 1_000).filter(i -> names.excludes(key(1, 12, i))).count();
    assertTrue(excluded > 900, () -> excluded + " of 1000");

    names.add(List.of());
    assertEquals(0, IntStream.range(0, 1_000).filter(i -> names.excludes(key(1, 12, i))).count());
  }

  /// Entries make directories, and names in those and in any before; old views may ask for each.
  @Test
  void noNameIsEverExcludedThoughTheFilterBeginsAgain() {
    SplittableRandom random = new SplittableRandom(1);
    long[] last = {5, 5};
    List<RowKey<Dentry>> ever = new ArrayList<>();
    while (ever.size() < YoungNames.NAMES_MAX * 3 / 2) {
      int namespace = random.nextInt(last.length);
      last[namespace] += 1 + random.nextInt(3);
      List<EncodedChange> entry = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        long back = random.nextLong(random.nextBoolean() ? 3 : last[namespace]);
        ever.add(key(namespace, last[namespace] - back, ever.size()));
        entry.add(put(ever.getLast()));
      }
      entry.add(count(Counter.Kind.INODE, namespace, last[namespace]));
      names.add(entry);
      assertFalse(names.excludes(ever.getLast()));
      assertFalse(names.excludes(ever.get(random.nextInt(ever.size()))));
    }
    assertEquals(0, ever.stream().filter(names::excludes).count());
    assertFalse(names.excludes(key(0, 100, -1)), "it has not begun again");
  }
}
