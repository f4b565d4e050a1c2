package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RetainedChunk;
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

/// Backups that somebody takes, completes and releases at random, each with what it knew when it
/// was read: all of that must be there until its end, and nothing else for long.
final class SimulatedBackups {
  private static final int BACKUPS_MANY = 4;

  private final Random random;

  /// What was alive when a backup was read.
  private final TreeMap<Long, Set<ChunkId>> known = new TreeMap<>();

  private final List<Backup> backups = new ArrayList<>();
  private long last;

  /// Versions of the cluster map, higher than those that other commands make here.
  private long changes = 1L << 40;

  SimulatedBackups(Random random) {
    this.random = random;
  }

  /// Something that the service does now, if anything.
  Optional<Command> next(MemoryStore store, long nowMillis) {
    return switch (random.nextInt(60)) {
      case 0 -> backups.size() < BACKUPS_MANY ? begin() : Optional.empty();
      case 1 -> complete();
      case 2 -> end();
      case 3, 4, 5 -> {
        List<RetainedChunk> some = store.all(RetainedChunk.class);
        int from = random.nextInt(some.size() + 1);
        yield Optional.of(new ReleaseRetainedChunks(nowMillis, some.subList(from, some.size())));
      }
      default -> Optional.empty();
    };
  }

  private Optional<Command> adopt() {
    changes++;
    return Optional.of(new ImportBackups(1, changes, backups));
  }

  private Optional<Command> begin() {
    last++;
    backups.add(new Backup(last, 0, 0, "", false));
    return adopt();
  }

  private Optional<Command> complete() {
    if (backups.isEmpty() || random.nextBoolean()) {
      return Optional.empty();
    }
    int which = random.nextInt(backups.size());
    backups.set(which, backups.get(which).completed(0));
    return adopt();
  }

  private Optional<Command> end() {
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    known.remove(backups.remove(random.nextInt(backups.size())).id());
    return adopt();
  }

  /// Somewhen between beginning and completion the group is read.
  void read(MemoryStore store) {
    for (Backup backup : backups) {
      if (!backup.complete() && random.nextInt(10) == 0) {
        known.put(backup.id(), live(store));
      }
    }
  }

  private static Set<ChunkId> live(MemoryStore store) {
    return store.all(Chunk.class).stream()
        .filter(chunk -> !chunk.isInline() && chunk.liveBytes() > 0)
        .map(Chunk::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Nothing that a backup knows is gone; what is dead and still there is counted.
  void check(MemoryStore store) {
    known.forEach(
        (backup, chunks) ->
            chunks.forEach(
                chunk ->
                    assertTrue(
                        store.get(Chunk.key(chunk)).isPresent(),
                        () -> "backup " + backup + " has lost " + chunk)));
    Set<ChunkId> held =
        store.all(RetainedChunk.class).stream()
            .map(RetainedChunk::chunk)
            .collect(Collectors.toCollection(TreeSet::new));
    long bytes = 0;
    List<Chunk> whole =
        store.all(Chunk.class).stream().filter(chunk -> chunk.partOf().isEmpty()).toList();
    for (Chunk chunk : whole) {
      assertEquals(chunk.liveBytes() == 0, held.remove(chunk.id()), () -> "dead " + chunk);
      bytes += chunk.liveBytes() == 0 ? chunk.length() : 0;
    }
    assertEquals(Set.of(), held);
    assertEquals(
        bytes,
        store.get(Counter.key(Counter.Kind.RETAINED_BYTES, 0)).map(Counter::value).orElse(0L));
  }

  /// Ends all backups; nothing may be held any more then.
  List<Command> finish(MemoryStore store, long nowMillis) {
    backups.clear();
    known.clear();
    changes++;
    List<Command> commands = new ArrayList<>(List.of(new ImportBackups(1, changes, backups)));
    List<RetainedChunk> held = store.all(RetainedChunk.class);
    for (int from = 0; from < held.size(); from += ReleaseRetainedChunks.MAX_CHUNKS) {
      commands.add(new ReleaseRetainedChunks(nowMillis, held.subList(from, held.size())));
    }
    return commands;
  }
}
