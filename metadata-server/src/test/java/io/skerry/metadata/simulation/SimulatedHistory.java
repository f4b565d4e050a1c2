package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.ReclaimHistory;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.history.RestorePoints;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.version.VersionRetention;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Creates, deletes and reclaims snapshots and file versions in random order. Its commands share
/// batches with user commands, and are lost with them when the leader crashes. Every restore point
/// must equal a full copy of the model taken when it was created. In half of the runs, the
/// namespace policy creates and evicts the versions instead.
final class SimulatedHistory {
  private static final int MAX_SNAPSHOTS = 4;
  private static final int MAX_VERSIONS = 30;

  private final Random random;
  private final MetadataFixture fixture;
  private final MemoryStore store;
  private final ModelTree model;
  private final SimulatedCompaction compaction;

  /// The root of each snapshot and the file of each version, by generation.
  private final Map<Long, ModelNode> copies = new TreeMap<>();

  /// The data of each version that the policy created, by generation.
  private final Map<Long, long[]> contents = new TreeMap<>();

  private boolean policy;
  private Optional<ReclaimHistory.Start> position = Optional.empty();

  /// Creates a snapshot if the node is the root, otherwise a version. Outcome: the generation.
  private record Create(ModelNode node) implements Command {
    @Override
    public Outcome execute(Overlay state) throws RejectedException {
      if (node.isDirectory()) {
        Name name = new Name("s" + state.counter(Counter.Kind.GENERATION, NAMESPACE));
        return Outcome.done(
            RestorePoints.createSnapshot(state, NAMESPACE, name, "test", 0).generation());
      }
      Inode file =
          state
              .get(Inode.key(NAMESPACE, new InodeId(node.id)))
              .filter(it -> it.links() > 0)
              .orElseThrow(() -> new RejectedException(ErrorCode.STALE));
      return Outcome.done(HistoryFixture.createVersion(state, file).generation());
    }
  }

  private record Delete(RestorePoint point) implements Command {
    @Override
    public Outcome execute(Overlay state) {
      if (state.get(point.key()).isPresent()) { // the policy may have evicted it
        if (point instanceof FileVersion version) {
          new VersionRetention(state, version.namespace()).delete(List.of(version.generation()));
        } else {
          RestorePoints.delete(state, point);
        }
      }
      return Outcome.done();
    }
  }

  SimulatedHistory(
      Random random, MetadataFixture fixture, ModelTree model, SimulatedCompaction compaction) {
    this.random = random;
    this.fixture = fixture;
    this.store = fixture.store();
    this.model = model;
    this.compaction = compaction;
  }

  void enableVersionPolicy() {
    policy = true;
    fixture.runOk(
        NamespaceUpdates.of(
            MetadataFixture.ADMIN, "demo", NamespaceSettings.of(NamespaceSetting.VERSIONS, 3)));
  }

  /// Copies the data of new versions from the model. Must be called after a command is committed
  /// and before the model executes it.
  void recordVersions() {
    for (FileVersion version : policy ? store.all(FileVersion.class) : List.<FileVersion>of()) {
      if (!contents.containsKey(version.generation())) {
        ModelNode node = model.nodes.get(version.inode().value());
        if (node != null && node.version == RestorePointLookup.inodeOf(store, version).version()) {
          contents.put(version.generation(), node.bytes.clone());
        }
      }
    }
  }

  /// Inserts commands at random positions among those of the users.
  void addCommands(List<Submission> submissions) {
    List<Command> commands = new ArrayList<>();
    if (random.nextInt(12) == 0) {
      commands.add(
          maybeDelete(store.all(Snapshot.class), MAX_SNAPSHOTS).orElse(new Create(model.root)));
    }
    if (random.nextInt(3) == 0) {
      maybeDelete(store.all(FileVersion.class), MAX_VERSIONS)
          .or(() -> pick(new ModelSnapshot(model).of(FileType.REGULAR)).map(Create::new))
          .filter(command -> !policy || command instanceof Delete)
          .ifPresent(commands::add);
    }
    if (random.nextInt(3) == 0) {
      reclaimStep().ifPresent(commands::add);
    }
    for (Command command : commands) {
      submissions.add(
          random.nextInt(submissions.size() + 1),
          new Submission(Caller.SERVICE, Optional.empty(), command));
    }
  }

  private Optional<Command> maybeDelete(List<? extends RestorePoint> points, int max) {
    if (random.nextInt(max) >= points.size()) {
      return Optional.empty();
    }
    RestorePoint point = pick(points).orElseThrow();
    check(point);
    return Optional.of(new Delete(point));
  }

  /// Continues where the last step ended, or switches to any other deleted restore point.
  private Optional<Command> reclaimStep() {
    position =
        random.nextBoolean()
            ? ReclaimHistory.Start.next(store, position)
            : pick(store.all(DeletedRestorePoint.class)).map(ReclaimHistory.Start::of);
    return position.map(
        start -> new ReclaimHistory(fixture.tick(), 1 + random.nextInt(200), start));
  }

  private <T> Optional<T> pick(List<T> list) {
    return list.isEmpty() ? Optional.empty() : Optional.of(list.get(random.nextInt(list.size())));
  }

  /// Must be called when the model reflects exactly the commands before this one.
  void onCommitted(Command command, Outcome outcome) {
    if (command instanceof Create(ModelNode node) && outcome instanceof Outcome.Done done) {
      copies.put(done.ids().getFirst(), node.copy());
    } else if (command instanceof Delete(RestorePoint point)) {
      copies.remove(point.generation());
    }
  }

  void check() {
    // Only snapshots must all exist: deleting a file permanently also deletes its versions.
    assertEquals(
        copies.values().stream().filter(ModelNode::isDirectory).count(),
        store.all(Snapshot.class).size());
    points().forEach(this::check);
    DiffCheck.checkRandomPair(store, new Random(store.appliedIndex()));
  }

  private List<RestorePoint> points() {
    List<RestorePoint> points = new ArrayList<>(store.all(Snapshot.class));
    points.addAll(store.all(FileVersion.class));
    return points;
  }

  private void check(RestorePoint point) {
    TreeCheck past = new TreeCheck(new GenerationReader(store, point), compaction);
    if (policy && point instanceof FileVersion version) {
      assertArrayEquals(
          contents.get(point.generation()),
          past.bytes(RestorePointLookup.inodeOf(store, version)),
          point::toString);
    } else {
      past.assertMatches(Objects.requireNonNull(copies.get(point.generation())));
    }
  }

  /// Deletes all files and then all restore points, and asserts that nothing remains. There must be
  /// no trash, open files or backups.
  void deleteEverything(Function<Command, Outcome> service) {
    Consumer<Command> run = command -> onCommitted(command, service.apply(command));
    run.accept(new Create(model.root));
    for (Dentry entry : store.scanAll(Dentry.of(NAMESPACE, InodeId.ROOT))) {
      run.accept(state -> {
        new Trash(state, fixture.tick())
            .removePermanently(entry, state.get(entry.childKey()).orElseThrow());
        return Outcome.done();
      });
    }
    while (!store.all(DetachedInode.class).isEmpty()) {
      run.accept(new PurgeStep(fixture.tick(), 500, PurgeStep.Start.BEGINNING));
    }
    assertEquals(List.of(), store.all(Extent.class));
    check();
    List<RestorePoint> points = points();
    Collections.shuffle(points, random);
    for (RestorePoint point : points) {
      check(point);
      run.accept(new Delete(point));
      reclaimStep().ifPresent(run);
    }
    while (!store.all(DeletedRestorePoint.class).isEmpty()) {
      reclaimStep().ifPresent(run);
    }
    for (Table table :
        List.of(
            Table.CHUNK,
            Table.INLINE_BYTES,
            Table.HISTORY,
            Table.HISTORY_INDEX,
            Table.TOMBSTONE,
            Table.SUCCESSOR,
            Table.RESTORE_POINT_INDEX)) {
      assertEquals(List.of(), store.scanAll(RowRange.all(table)), table::name);
    }
  }
}
