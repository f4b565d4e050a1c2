package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.delegation.DelegatedCommand;
import io.skerry.metadata.command.delegation.EndWriteDelegation;
import io.skerry.metadata.command.delegation.ReserveInodes;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.WriteDelegationId;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Creates inodes in random order, with IDs that were reserved before any snapshot was taken.
final class ReservedInodeHistoryTest {
  private static final int STEPS = 200;

  private final MetadataFixture fixture = new MetadataFixture();
  private final HistoryFixture history = new HistoryFixture(fixture);
  private final Map<Snapshot, List<Row>> snapshots = new LinkedHashMap<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void snapshotsDiffsAndReclamationStayCorrect(long seed) {
    Random random = new Random(seed);
    new TrashFixture(fixture).setRetention(seed % 2 * 60);
    long session = fixture.openSession(ALICE);
    long first =
        fixture
            .runOk(new ReserveInodes(ALICE, new WriteDelegationId(NAMESPACE, session, 0), 1, STEPS))
            .ids()
            .getFirst();
    var held = new WriteDelegationId(NAMESPACE, session, first);
    List<Long> inodes = new ArrayList<>(LongStream.range(first, first + STEPS).boxed().toList());
    Collections.shuffle(inodes, random);

    for (long inode : inodes) {
      step(random, held, inode);
      assertEquals(List.of(), new FsckScan(fixture.store()).step(Integer.MAX_VALUE));
      snapshots.forEach((it, rows) ->
          assertEquals(rows, tree(new GenerationReader(fixture.store(), it), InodeId.ROOT)));
      DiffCheck.checkRandomPair(fixture.store(), random);
    }
    fixture.runOk(new EndWriteDelegation(ALICE, held));
    new PurgeCheck(fixture.store(), 100).run();
  }

  private void step(Random random, WriteDelegationId held, long inode) {
    long now = fixture.tick();
    String path = path(random);
    switch (random.nextInt(10)) {
      case 0, 1, 2 ->
          fixture.run(
              new DelegatedCommand(
                  held, inode, new MakeDirectory(now, ALICE, at(path), Mode.of(0755))));
      case 3, 4 -> {
        var file = fixture.create(ALICE, path, 0644, new AllocationRequest(0, 0, 0, List.of(), 0));
        fixture.run(
            new DelegatedCommand(
                held,
                inode,
                new CreateEntry(now, ALICE, file, Optional.of(at(path)), Optional.empty())));
      }
      case 5 -> fixture.run(new DeleteTree(now, ALICE, at(path)));
      case 6 ->
          fixture.run(
              new Rename(now, ALICE, at(path), at(path(random)), Rename.RenameMode.REPLACE));
      case 7 -> history.reclaim();
      default -> {
        if (snapshots.size() < 3) {
          snapshots.put(history.snapshot("s" + inode), tree(fixture.store(), InodeId.ROOT));
        } else {
          Snapshot deleted = List.copyOf(snapshots.keySet()).get(random.nextInt(snapshots.size()));
          snapshots.remove(deleted);
          history.delete(deleted);
        }
      }
    }
  }

  private static String path(Random random) {
    return random
        .ints(1 + random.nextInt(3), 0, 2)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining("/"));
  }

  private static List<Row> tree(StateReader state, InodeId top) {
    List<Row> rows = new ArrayList<>(List.of(state.get(Inode.key(NAMESPACE, top)).orElseThrow()));
    for (Dentry entry : state.scanAll(Dentry.of(NAMESPACE, top))) {
      rows.add(entry);
      rows.addAll(tree(state, entry.child()));
    }
    return rows;
  }
}
