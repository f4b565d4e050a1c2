package io.skerry.metadata.raft.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the log against an in-memory model, with torn writes and corrupt files.
final class EntryLogTest {
  private static final SegmentSize SMALL = new SegmentSize(8 << 10, 2 << 10);
  private static final int SECTOR = 512;
  private static final int STEPS = 400;

  @TempDir private Path dir;

  static Stream<Long> seeds() {
    return Stream.concat(
        Stream.iterate(1L, seed -> seed + 1).limit(10),
        Stream.of(Long.getLong("seed", System.nanoTime())));
  }

  /// The expected contents of the log.
  private record Model(long first, List<byte[]> entries) {
    Model truncate(long newFirst, long next) {
      long from = Math.clamp(newFirst - first, 0, entries.size());
      long to = Math.clamp(next - first, from, entries.size());
      return new Model(newFirst, List.copyOf(entries.subList((int) from, (int) to)));
    }

    Model with(List<LoggedEntry> added) {
      List<byte[]> all = new ArrayList<>(entries);
      added.forEach(entry -> all.add(entry.bytes()));
      return new Model(first, List.copyOf(all));
    }

    long next() {
      return first + entries.size();
    }

    boolean sameAs(EntryLog log) throws IOException {
      boolean same = log.first() == first && log.last() == next() - 1;
      for (long index = first; same && index < next(); index++) {
        Optional<byte[]> found = log.read(index);
        same = found.isPresent() && Arrays.equals(found.get(), entries.get((int) (index - first)));
      }
      return same && log.read(next()).isEmpty() && log.read(first - 1).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void writesAreAtomicAcrossPowerFailure(long seed) {
    assertDoesNotThrow(() -> runWithPowerFailures(new SplittableRandom(seed)), "-Dseed=" + seed);
  }

  private void runWithPowerFailures(SplittableRandom random) throws IOException {
    Path live = dir.resolve("live");
    Model model = new Model(1, List.of());
    EntryLog log = EntryLog.open(live, SMALL);
    for (int step = 0; step < STEPS; step++) {
      Map<String, byte[]> before = readFiles(live);
      Model next = change(log, model, random);
      if (random.nextInt(4) == 0) {
        Path crashed = simulateTornWrite(before, readFiles(live), random);
        try (EntryLog found = EntryLog.open(crashed, SMALL)) {
          assertTrue(model.sameAs(found) || next.sameAs(found), "step " + step);
          assertUsable(found);
        }
        delete(crashed);
      }
      model = next;
      if (random.nextInt(20) == 0) {
        log.close();
        log = EntryLog.open(live, SMALL);
      }
      assertTrue(model.sameAs(log), "step " + step);
    }
    log.close();
    assertTrue(readFiles(live).size() < 20, "segment files are recycled");
  }

  private static Model change(EntryLog log, Model model, SplittableRandom random)
      throws IOException {
    long within = model.first() + random.nextInt(model.entries().size() + 1);
    return switch (random.nextInt(12)) {
      case 0 -> {
        log.truncateAfter(within - 1);
        yield model.truncate(model.first(), within);
      }
      case 1 -> {
        long first = within + (random.nextInt(5) == 0 ? 1_000 : 0);
        log.truncateBefore(first);
        yield model.truncate(first, Long.MAX_VALUE);
      }
      case 2 -> {
        long next = model.next() + random.nextInt(50);
        log.reset(next);
        yield new Model(next, List.of());
      }
      default -> {
        List<LoggedEntry> added = new ArrayList<>();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
          added.add(entry(random.nextInt(random.nextInt(30) == 0 ? 10_000 : 900), random));
        }
        log.append(added);
        yield model.with(added);
      }
    };
  }

  private static LoggedEntry entry(int size, SplittableRandom random) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return new LoggedEntry(bytes, random.nextInt(5) == 0);
  }

  /// Simulates a power failure: only a random subset of the written sectors is persisted, and files
  /// that are deleted after the write still exist.
  private Path simulateTornWrite(
      Map<String, byte[]> before, Map<String, byte[]> after, SplittableRandom random)
      throws IOException {
    Path crashed = Files.createDirectory(dir.resolve("cut"));
    for (Map.Entry<String, byte[]> file : before.entrySet()) {
      Files.write(crashed.resolve(file.getKey()), file.getValue());
    }
    for (Map.Entry<String, byte[]> file : after.entrySet()) {
      byte[] now = file.getValue();
      byte[] old = before.getOrDefault(file.getKey(), new byte[0]);
      byte[] mixed = Arrays.copyOf(old, now.length);
      for (int offset = 0; offset < now.length; offset += SECTOR) {
        boolean newFileHeader =
            old.length == 0 && offset == 0; // a new file is synced before it is used
        if (newFileHeader || random.nextBoolean()) {
          System.arraycopy(now, offset, mixed, offset, Math.min(SECTOR, now.length - offset));
        }
      }
      Files.write(crashed.resolve(file.getKey()), mixed);
    }
    return crashed;
  }

  private static void assertUsable(EntryLog log) throws IOException {
    byte[] bytes = {1, 2, 3};
    log.append(List.of(new LoggedEntry(bytes, false)));
    assertArrayEquals(bytes, log.read(log.last()).orElseThrow());
  }

  @Test
  void corruptionOfSyncedEntriesIsNotMistakenForTornWrite() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    try (EntryLog log = EntryLog.open(dir, SMALL)) {
      for (int i = 0; i < 60; i++) {
        log.append(List.of(entry(500, random)));
      }
    }
    Map<String, byte[]> intact = readFiles(dir);
    assertTrue(intact.size() > 3);
    for (String name : intact.keySet()) {
      byte[] corrupt = Optional.ofNullable(intact.get(name)).orElseThrow().clone();
      corrupt[700] ^= 1;
      Files.write(dir.resolve(name), corrupt);
      assertThrows(CorruptLogException.class, () -> EntryLog.open(dir, SMALL), name);
      assertArrayEquals(corrupt, Files.readAllBytes(dir.resolve(name)));
      Files.delete(dir.resolve(name));
      if (!name.equals(newest(intact))) {
        assertThrows(CorruptLogException.class, () -> EntryLog.open(dir, SMALL), name);
      }
      Files.write(dir.resolve(name), Optional.ofNullable(intact.get(name)).orElseThrow());
    }
    try (EntryLog log = EntryLog.open(dir, SMALL)) {
      assertEquals(60, log.last());
    }
  }

  private static String newest(Map<String, byte[]> files) {
    return EntryLog.name(files.size() - 1);
  }

  @Test
  void configurationIndexesSurviveReopen() throws IOException {
    try (EntryLog log = EntryLog.open(dir, SMALL)) {
      for (int i = 1; i <= 9; i++) {
        log.append(List.of(new LoggedEntry(new byte[] {(byte) i}, i % 3 == 0)));
      }
      log.truncateAfter(8);
      log.truncateBefore(4);
    }
    try (EntryLog log = EntryLog.open(dir, SMALL)) {
      assertEquals(List.of(6L), log.configurationIndexes());
    }
  }

  private static Map<String, byte[]> readFiles(Path directory) throws IOException {
    Map<String, byte[]> bytes = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        bytes.put(String.valueOf(file.getFileName()), Files.readAllBytes(file));
      }
    }
    return bytes;
  }

  private static void delete(Path directory) throws IOException {
    for (String name : readFiles(directory).keySet()) {
      Files.delete(directory.resolve(name));
    }
    Files.delete(directory);
  }
}
