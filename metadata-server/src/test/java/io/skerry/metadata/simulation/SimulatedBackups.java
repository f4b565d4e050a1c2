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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Begins, completes and releases backups at random. The chunks that a backup references must exist
/// until it is released, and must be freed afterwards.
final class SimulatedBackups {
  private static final int MAX_BACKUPS = 4;

  private final Random random;

  /// The chunks that were live when each backup was read, by backup ID.
  private final TreeMap<Long, Set<ChunkId>> referencedChunks = new TreeMap<>();

  private final List<Backup> backups = new ArrayList<>();
  private long lastId;

  /// Cluster map version. Starts above any version that other commands produce.
  private long mapVersion = 1L << 40;

  SimulatedBackups(Random random) {
    this.random = random;
  }

  /// Occasionally returns a backup command for the server to execute.
  Optional<Command> next(MemoryStore store, long nowMillis) {
    return switch (random.nextInt(60)) {
      case 0 -> backups.size() < MAX_BACKUPS ? begin() : Optional.empty();
      case 1 -> complete();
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
    backups.add(new Backup(lastId, 0, 0, "", false));
    return importBackups();
  }

  private Optional<Command> complete() {
    if (backups.isEmpty() || random.nextBoolean()) {
      return Optional.empty();
    }
    int index = random.nextInt(backups.size());
    backups.set(index, backups.get(index).completed(0));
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
      if (!backup.complete() && random.nextInt(10) == 0) {
        referencedChunks.put(backup.id(), live(store));
      }
    }
  }

  private static Set<ChunkId> live(MemoryStore store) {
    return store.all(Chunk.class).stream()
        .filter(chunk -> !chunk.isInline() && chunk.liveBytes() > 0)
        .map(Chunk::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Asserts that all referenced chunks exist and that retained chunks are accounted for.
  void check(MemoryStore store) {
    referencedChunks.forEach(
        (backup, chunks) ->
            chunks.forEach(
                chunk ->
                    assertTrue(
                        store.get(Chunk.key(chunk)).isPresent(),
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
