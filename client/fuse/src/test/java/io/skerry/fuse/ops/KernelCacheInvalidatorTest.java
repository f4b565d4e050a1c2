package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.fuse.linux.LinuxScheduler;
import io.skerry.fuse.protocol.FuseChannel;
import io.skerry.fuse.protocol.FuseServer;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// P2: nobody changes an inode while the kernel may still answer for it.
final class KernelCacheInvalidatorTest {
  private static final int NODE = 16;

  private final Kernel kernel = new Kernel();
  private final NodeTable nodes = new NodeTable(status(10, FileType.DIRECTORY));
  private final KernelCacheInvalidator keeper =
      new KernelCacheInvalidator(
          nodes,
          new KernelDentryLeases(new LinuxScheduler(), line -> {}),
          new FuseServer(kernel, Duration.ZERO, (header, operation, reply) -> {}, line -> {})
              .kernelCache());

  /// Takes notices; of some it does not know what they are about.
  private static final class Kernel implements FuseChannel {
    private final List<Long> told = new ArrayList<>();
    private int unknown;

    @Override
    public long read(MemorySegment request) {
      return -1;
    }

    @Override
    public boolean write(MemorySegment notice) {
      told.add(notice.get(ValueLayout.JAVA_LONG_UNALIGNED, NODE));
      return --unknown < 0;
    }

    @Override
    public FuseChannel openClone() {
      return this;
    }

    @Override
    public FuseChannel sharedView() {
      return this;
    }

    @Override
    public void close() {}
  }

  static FileStatus status(long inode, FileType type) {
    Instant now = Instant.EPOCH;
    return new FileStatus(
        "/demo",
        "",
        type,
        0644,
        "a",
        "a",
        1,
        1,
        0,
        1,
        now,
        now,
        now,
        1,
        Optional.empty(),
        inode,
        0,
        false,
        0);
  }

  private Node file(String name, long inode) throws Exception {
    return nodes.recordLookup(nodes.node(NodeTable.ROOT), name, status(inode, FileType.REGULAR));
  }

  @Test
  void theKernelIsToldOnceOfWhatItMayKeep() throws Exception {
    Node file = file("f", 12);
    Node gone = file("g", 13);
    Node other = file("h", 15);
    List.of(file, gone).forEach(node -> node.grantCaching(System.nanoTime()));
    nodes.forget(gone.id(), 1);
    keeper.invalidate("demo", List.of(12L, 13L, 14L, 15L));
    assertEquals(List.of(file.id()), kernel.told);
    other.grantCaching(System.nanoTime());
    keeper.invalidate("demo", List.of());
    assertEquals(List.of(file.id(), other.id()), kernel.told);
  }

  @Test
  void aNodeThatTheKernelIsJustBeingToldOfIsAwaited() throws Exception {
    Node file = file("f", 12);
    file.grantCaching(System.nanoTime() + Duration.ofSeconds(20).toNanos());
    kernel.unknown = 5;
    keeper.invalidate("demo", List.of(12L));
    assertEquals(6, kernel.told.size());
  }

  @Test
  void itIsAwaitedOnlyWhileItMayAnswer() throws Exception {
    Node file = file("f", 12);
    kernel.unknown = Integer.MAX_VALUE;
    long began = System.nanoTime();
    file.grantCaching(began + Duration.ofMillis(50).toNanos());
    keeper.invalidate("demo", List.of(12L));
    assertTrue(System.nanoTime() - began >= Duration.ofMillis(50).toNanos());
  }
}
