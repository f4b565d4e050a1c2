package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.deletion.PurgeCheck;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.PurgeVersions;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.gc.ExpireTrash;
import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.VersionPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs random changes with versions enabled. No version may change, no name may exceed the count,
/// and nothing may remain once the tree is deleted permanently.
final class RandomVersionsTest {
  private static final int COUNT = 3;
  private static final List<String> DIRECTORIES = List.of("t/d", "t/d/e", "t/x", "t/x/e", "t");
  private static final List<String> NAMES = List.of("/a", "/b", "/a.bak", "/a~");

  private final MetadataFixture fixture = new MetadataFixture();
  private final VersionFixture files = new VersionFixture(fixture);
  private final TrashFixture trash = new TrashFixture(fixture);
  private final Map<String, List<Extent>> contents = new HashMap<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void versionsKeepTheirContentAndLeaveNothingBehind(long seed) {
    Random random = new Random(seed);
    files.set(NamespaceSettings.of(NamespaceSetting.VERSIONS, COUNT));
    fixture.mkdir(ALICE, "t", 0755);
    for (int step = 0; step < 600; step++) {
      String directory = DIRECTORIES.get(random.nextInt(DIRECTORIES.size()));
      if (!fixture.exists(directory)) {
        fixture.run(new MakeDirectory(fixture.tick(), ALICE, at(directory), Mode.of(0755)));
      } else if (random.nextInt(3) == 0) {
        files.save(directory + NAMES.get(random.nextInt(NAMES.size())), 1 + random.nextInt(999));
      } else {
        fixture.run(command(random));
      }
      check();
    }
    assertTrue(files.count() > 0);
    new PurgeCheck(fixture.store(), 20).run();

    files.delete("t", true);
    fixture.runOk(new ExpireTrash(fixture.tick(), NAMESPACE, Long.MAX_VALUE, 1_000));
    files.settle();
    for (var type :
        List.of(
            FileVersion.class,
            DeletedDirectory.class,
            Successor.class,
            HistoryRow.class,
            Chunk.class)) {
      assertEquals(List.of(), fixture.store().all(type));
    }
  }

  private Command command(Random random) {
    long now = fixture.tick();
    long trashed = fixture.store().counter(Counter.Kind.TRASH, NAMESPACE);
    return switch (random.nextInt(16)) {
      case 0 -> new DeleteTree(now, ALICE, directory(random), random.nextInt(3) == 0);
      case 1, 2 -> new DeleteTree(now, ALICE, file(random), random.nextInt(3) == 0);
      case 3 ->
          new Rename(now, ALICE, directory(random), directory(random), Rename.RenameMode.REPLACE);
      case 4 -> new Rename(now, ALICE, file(random), file(random), Rename.RenameMode.EXCHANGE);
      case 5, 6 -> new MakeLink(now, ALICE, file(random), file(random));
      case 7 -> new PurgeVersions(ALICE, random.nextBoolean() ? file(random) : directory(random));
      case 8 -> new PurgeStep(now, 16, PurgeStep.Start.BEGINNING);
      case 9 -> new ExpireVersions(NAMESPACE, VersionPolicy.DISABLED, List.of(), List.of());
      case 10 -> NamespaceUpdates.trash(ADMIN, "demo", random.nextInt(2));
      case 11 -> trash.restore(ALICE, trashed);
      default -> new Rename(now, ALICE, file(random), file(random), Rename.RenameMode.REPLACE);
    };
  }

  private static FileTarget directory(Random random) {
    return at(DIRECTORIES.get(random.nextInt(DIRECTORIES.size() - 1)));
  }

  private static FileTarget file(Random random) {
    return at(
        DIRECTORIES.get(random.nextInt(DIRECTORIES.size()))
            + NAMES.get(random.nextInt(NAMES.size())));
  }

  private void check() {
    var store = fixture.store();
    StateCheck.check(store, NAMESPACE, Set.of());
    for (Inode file : store.all(Inode.class)) {
      contents.putIfAbsent(
          file.id() + "-" + file.version(), store.scanAll(Extent.of(NAMESPACE, file.id())));
    }
    for (FileVersion version : store.all(FileVersion.class)) {
      Inode file = RestorePointLookup.inodeOf(store, version);
      assertEquals(
          contents.get(file.id() + "-" + file.version()),
          new GenerationReader(store, version).scanAll(Extent.of(NAMESPACE, file.id())));
      for (VersionName name : version.names()) {
        assertTrue(store.scanAll(name.versions(NAMESPACE)).size() <= COUNT + 1, name::toString);
      }
    }
  }
}
