package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Begins, completes and releases backups at random. The chunks that a backup references must exist
/// until it is released, on storage nodes or in the packs that it knows, and must be freed
/// afterwards.
final class SimulatedBackups {
  private static final int MAX_BACKUPS = 4;

  private final Random random;

  /// The chunks that were live when each backup was read, by backup ID.
  private final TreeMap<Long, List<Chunk>> referencedChunks = new TreeMap<>();

  private final List<Backup> backups = new ArrayList<>();
  private long lastId;

  /// Cluster map version. Starts above any version that other commands produce.
  private long mapVersion = 1L << 40;

  private final BiPredicate<ChunkId, PackRange> stored;

  /// @param stored whether an external store has a chunk at a position
  SimulatedBackups(Random random, BiPredicate<ChunkId, PackRange> stored) {
    this.stored = stored;
    this.random = random;
  }

  /// Occasionally returns a backup command for the server to execute.
  Optional<Command> next(MemoryStore store, long nowMillis) {
    return switch (random.nextInt(60)) {
      case 0 -> backups.size() < MAX_BACKUPS ? begin() : Optional.empty();
      case 1, 6, 7 -> advance(store);
      case 2 -> release();
      case 3, 4, 5 -> {
        List<RetainedChunk> retained = store.all(RetainedChunk.class);
        int from = random.nextInt(retained.size() + 1);
        yield Optional.of(
            new ReleaseRetainedChunks(nowMillis, retained.subList(from, retained.size())));
      }
      default -> Optional.empty();
    };
  }

  private Optional<Command> importBackups() {
    mapVersion++;
    return Optional.of(new ImportBackups(1, mapVersion, backups));
  }

  private Optional<Command> begin() {
    lastId++;
    int store = random.nextInt(3);
    Backup.Phase phase = store == 0 ? Backup.Phase.SCANNING : Backup.Phase.UPLOADING;
    backups.add(new Backup(lastId, 0, 0, "", phase, "", store));
    return importBackups();
  }

  /// Moves a backup to its next phase. A backup to a store completes once all its chunks are there.
  private Optional<Command> advance(MemoryStore store) {
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    int index = random.nextInt(backups.size());
    Backup backup = backups.get(index);
    if (backup.phase() == Backup.Phase.UPLOADING) {
      backups.set(index, backup.withPhase(Backup.Phase.SCANNING));
      return importBackups();
    }
    if (backup.store() != 0 && !backup.complete()) {
      List<Chunk> located =
          referencedChunks.getOrDefault(backup.id(), List.of()).stream()
              .map(chunk -> store.get(chunk.key()).orElseThrow())
              .toList();
      if (located.stream().anyMatch(chunk -> !chunk.tier().stores().contains(backup.store()))) {
        return Optional.empty();
      }
      referencedChunks.put(
          backup.id(),
          located.stream()
              .map(it -> it.withCopies(it.copyIn(backup.store()).stream().toList()).asExternal())
              .toList());
    }
    backups.set(index, backup.completed(0));
    return importBackups();
  }

  private Optional<Command> release() {
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    referencedChunks.remove(backups.remove(random.nextInt(backups.size())).id());
    return importBackups();
  }

  /// Reads each incomplete backup at random times.
  void read(MemoryStore store) {
    for (Backup backup : backups) {
      if (backup.phase() == Backup.Phase.SCANNING && random.nextInt(10) == 0) {
        referencedChunks.put(backup.id(), live(store));
      }
    }
  }

  private static List<Chunk> live(MemoryStore store) {
    return store.all(Chunk.class).stream()
        .filter(chunk -> !chunk.isInline() && chunk.liveBytes() > 0 && chunk.partOf().isEmpty())
        .toList();
  }

  /// Returns whether a chunk is where a backup expects it. An unfinished backup to a store looks
  /// its chunks up again.
  private boolean isRestorable(MemoryStore store, long backup, Chunk known) {
    Optional<Chunk> current = store.get(known.key());
    if (backups.stream().anyMatch(it -> it.id() == backup && it.store() != 0 && !it.complete())) {
      return current.isPresent();
    }
    return known.copies().stream().anyMatch(copy -> stored.test(known.id(), copy.range()))
        || (!known.isExternal() && current.filter(it -> !it.isExternal()).isPresent());
  }

  /// Asserts that all referenced chunks exist and that retained chunks are accounted for.
  void check(MemoryStore store) {
    referencedChunks.forEach((backup, chunks) ->
        chunks.forEach(chunk ->
            assertTrue(
                isRestorable(store, backup, chunk),
                () -> "backup " + backup + " references deleted chunk " + chunk)));
    Set<ChunkId> retained =
        store.all(RetainedChunk.class).stream()
            .map(RetainedChunk::chunk)
            .collect(Collectors.toCollection(TreeSet::new));
    long bytes = 0;
    List<Chunk> nonShards =
        store.all(Chunk.class).stream().filter(chunk -> chunk.partOf().isEmpty()).toList();
    for (Chunk chunk : nonShards) {
      assertEquals(
          chunk.liveBytes() == 0, retained.remove(chunk.id()), () -> "retention of " + chunk);
      bytes += chunk.liveBytes() == 0 ? chunk.length() : 0;
    }
    assertEquals(Set.of(), retained);
    assertEquals(bytes, store.counter(Counter.Kind.RETAINED_BYTES, 0));
  }

  /// Returns commands that release all backups and all retained chunks.
  List<Command> finish(MemoryStore store, long nowMillis) {
    backups.clear();
    referencedChunks.clear();
    mapVersion++;
    List<Command> commands = new ArrayList<>(List.of(new ImportBackups(1, mapVersion, backups)));
    List<RetainedChunk> retained = store.all(RetainedChunk.class);
    for (int from = 0; from < retained.size(); from += ReleaseRetainedChunks.MAX_CHUNKS) {
      commands.add(new ReleaseRetainedChunks(nowMillis, retained.subList(from, retained.size())));
    }
    return commands;
  }
}
