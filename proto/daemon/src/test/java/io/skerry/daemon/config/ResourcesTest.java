package io.skerry.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ResourcesTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final Machine TINY = Machine.of(1, 512 * MIB, 204 * MIB, 1);
  private static final Machine MEDIUM = Machine.of(16, 32 * GIB, 4 * GIB, 1);
  private static final Machine HUGE = Machine.of(128, 1_024 * GIB, 24 * GIB, 1);

  @Test
  void smallHeapConfinesServerOnLargeHost() {
    Machine shared = Machine.of(128, 1_024 * GIB, 1_536 * MIB, 3);
    assertEquals(new Machine(128, 512 * MIB, 512 * MIB), shared);
    assertEquals(8, shared.usableCores());
  }

  @Test
  void nativeMemoryRespectsContainerLimit() {
    assertEquals(GIB, Machine.of(4, 4 * GIB, 3 * GIB, 1).nativeBytes());
    assertEquals(0, Machine.of(4, GIB, 3 * GIB, 1).nativeBytes());
  }

  @Test
  void metadataServerFollowsMachine() {
    MetadataResources unset = parse(MetadataResources.class, "{}");
    assertEquals(
        new MetadataResources.Sizes(2, 16, 2, 4, 6, 2, 4_096, 20_000, 16 * MIB, 8 * MIB),
        unset.resolve(TINY));
    assertEquals(
        new MetadataResources.Sizes(32, 64, 8, 8, 8, 8, 32_768, 131_072, 928 * MIB, 16 * MIB),
        unset.resolve(MEDIUM));
    assertEquals(
        new MetadataResources.Sizes(
            32, 128, 16, 16, 32, 16, 32_768, 500_000, 6_048 * MIB, 64 * MIB),
        unset.resolve(HUGE));
  }

  @Test
  void rocksDbTakesAtMostHalfOfNativeMemoryWithFourGroups() {
    MetadataResources unset = parse(MetadataResources.class, "{}");
    for (long memory = 512 * MIB; memory <= 1_024 * GIB; memory *= 2) {
      Machine machine = Machine.of(128, memory, memory * 2 / 5, 1);
      MetadataResources.Sizes sizes = unset.resolve(machine);
      assertTrue(
          sizes.blockCacheBytes() + 8 * sizes.writeBufferBytes() <= machine.nativeBytes() / 2,
          machine::toString);
    }
  }

  @Test
  void storageNodeFollowsMachineAndDisks() {
    StorageResources unset = parse(StorageResources.class, "{}");
    assertEquals(new StorageResources.Sizes(1, 1, 16, 25), unset.resolve(TINY, 1));
    assertEquals(new StorageResources.Sizes(16, 4, 32, 512), unset.resolve(MEDIUM, 1));
    assertEquals(new StorageResources.Sizes(16, 4, 96, 512), unset.resolve(MEDIUM, 12));
    assertEquals(new StorageResources.Sizes(32, 8, 512, 1_024), unset.resolve(HUGE, 90));
  }

  @Test
  void workerIsBoundedByCoresAndHeap() {
    WorkerResources unset = parse(WorkerResources.class, "{}");
    assertEquals(1, unset.resolve(TINY).tasks());
    assertEquals(2, unset.resolve(new Machine(64, 512 * MIB, 0)).tasks());
    assertEquals(2, unset.resolve(new Machine(2, GIB, 0)).tasks());
    assertEquals(3, unset.resolve(new Machine(6, 4 * GIB, 0)).tasks());
    assertEquals(8, unset.resolve(HUGE).tasks());
  }

  @Test
  void configuredValuesOverrideMachine() {
    String metadata =
        """
        {eventLoops: 1, readThreads: 2, scanThreads: 3, backgroundThreads: 4, raftThreads: 5,
         compactionThreads: 6, requests: 70, streams: 80, blockCache: 9GiB, writeBuffer: 1MiB}
        """;
    assertEquals(
        new MetadataResources.Sizes(1, 2, 3, 4, 5, 6, 70, 80, 9 * GIB, MIB),
        parse(MetadataResources.class, metadata).resolve(HUGE));
    String storage = "{eventLoops: 1, peerEventLoops: 2, ioThreads: 3, streams: 40}";
    assertEquals(
        new StorageResources.Sizes(1, 2, 3, 40),
        parse(StorageResources.class, storage).resolve(HUGE, 9));
    assertEquals(5, parse(WorkerResources.class, "tasks: 5").resolve(HUGE).tasks());
  }

  @Test
  void valueOutOfRangeIsRejected() {
    ConfigException error =
        assertThrows(ConfigException.class, () -> parse(StorageResources.class, "eventLoops: 0"));
    assertEquals("f:1: eventLoops: must be between 1 and 256, not 0", error.getMessage());
  }

  private static <T extends Record> T parse(Class<T> schema, String yaml) {
    return ConfigBinder.parse(schema, "f", yaml, Path.of("/"));
  }
}
