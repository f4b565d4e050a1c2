package io.skerry.metadata.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.Role;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OverlayTest {
  private final MemoryStore base = new MemoryStore();

  private static Dentry entry(long parent, String name) {
    return new Dentry(1, new InodeId(parent), new Name(name), new InodeId(9), FileType.REGULAR);
  }

  private static List<String> names(List<Dentry> rows) {
    return rows.stream().map(row -> row.name().value()).toList();
  }

  @Test
  void scanMergesBaseAndChanges() {
    Overlay first = new Overlay(base);
    List.of("a", "c", "e").forEach(name -> first.put(entry(2, name)));
    first.put(entry(3, "x"));
    base.commit(1, first.changes());
    Overlay overlay = new Overlay(base);
    overlay.delete(entry(2, "a").key());
    overlay.put(entry(2, "b"));
    overlay.put(entry(1, "z"));

    assertEquals(List.of("b", "c"), names(overlay.scan(Dentry.of(1, new InodeId(2)), 2)));
    assertEquals(
        List.of("e"),
        names(overlay.scan(Dentry.of(1, new InodeId(2)).after(entry(2, "c").key()), 5)));
  }

  @Test
  void scanThroughNestedOverlaysMatchesSortedMap() {
    for (long seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      TreeMap<RowKey<?>, Dentry> model = new TreeMap<>();
      MemoryStore store = new MemoryStore();
      store.commit(1, randomOverlay(store, model, random).changes());
      Overlay top = randomOverlay(randomOverlay(store, model, random), model, random);
      for (int limit : new int[] {0, 1, 2, 7, Integer.MAX_VALUE}) {
        RowRange<Dentry> range =
            Dentry.of(1, new InodeId(2)).after(entry(2, "n" + random.nextInt(40)).key());
        List<Dentry> expected =
            model.values().stream()
                .filter(it -> range.contains(it.key().bytes()))
                .limit(limit)
                .toList();

        assertEquals(expected, top.scan(range, limit), "seed " + seed);
      }
    }
  }

  private static Overlay randomOverlay(
      StateReader state, Map<RowKey<?>, Dentry> model, Random random) {
    Overlay overlay = new Overlay(state);
    double deleteProbability = random.nextDouble();
    for (int remaining = random.nextInt(200); remaining > 0; remaining--) {
      Name name = new Name("n" + random.nextInt(40));
      Dentry row =
          new Dentry(
              1,
              new InodeId(1 + random.nextInt(3)),
              name,
              new InodeId(9 + remaining),
              FileType.REGULAR);
      if (random.nextDouble() < deleteProbability) {
        overlay.delete(row.key());
        model.remove(row.key());
      } else {
        overlay.put(row);
        model.put(row.key(), row);
      }
    }
    return overlay;
  }

  @Test
  void discardedOverlayChangesNothing() {
    Overlay batch = new Overlay(base);
    new Overlay(batch).put(entry(2, "a"));

    assertTrue(batch.changes().isEmpty());
  }

  @Test
  void laterCommandsSeeTheIdsOfEarlierOnes() {
    Overlay batch = new Overlay(base);
    Overlay first = new Overlay(batch);
    assertEquals(1, first.next(Counter.Kind.INODE, 7));
    batch.merge(first);

    assertEquals(2, new Overlay(batch).next(Counter.Kind.INODE, 7));
  }

  @Test
  void traversalChangesExcludeOnlyDirectoriesCreatedInOverlay() {
    MetadataFixture fixture = new MetadataFixture();
    fixture.mkdir(MetadataFixture.ALICE, "d", 0755);
    Inode newest = fixture.stat("d");
    Overlay batch = new Overlay(fixture.store());
    batch.put(directory(newest.id().value(), 0700));
    long createdId = batch.next(Counter.Kind.INODE, MetadataFixture.NAMESPACE);
    batch.put(directory(createdId, 0755));
    assertEquals(List.of(newest.key()), batch.traversalChanges());

    Overlay later = new Overlay(batch);
    later.put(directory(createdId, 0700));
    assertEquals(List.of(directory(createdId, 0700).key()), later.traversalChanges());
  }

  private static Inode directory(long id, int mode) {
    return new Inode(
        MetadataFixture.NAMESPACE,
        new InodeId(id),
        FileType.DIRECTORY,
        new Inode.Ownership(1, 1, mode),
        Inode.Times.allAt(1),
        0,
        2,
        1,
        InodeId.ROOT.value(),
        "",
        0,
        0);
  }

  @Test
  void clusterMapReflectsNodeChanges() {
    Overlay batch = new Overlay(base);
    assertTrue(batch.clusterMap().nodes().isEmpty());
    Overlay command = new Overlay(batch);
    command.put(
        new Node(
            1,
            "s1",
            Role.STORAGE,
            new Node.Location("a", "r1"),
            "h:1",
            true,
            new Node.Space(9, 9)));

    assertEquals(1, command.clusterMap().nodes().size());
    batch.merge(command);
    assertEquals(1, new Overlay(batch).clusterMap().nodes().size());
  }
}
