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
import java.util.Set;
import org.junit.jupiter.api.Test;

/// P2: an inode must not change while the kernel can still serve it from its cache.
final class KernelCacheInvalidatorTest {
  private static final int NODE_OFFSET = 16;

  private final FakeKernel kernel = new FakeKernel();
  private final NodeTable nodes = new NodeTable(status(10, FileType.DIRECTORY), Set.of());
  private final KernelCacheInvalidator invalidator =
      new KernelCacheInvalidator(
          nodes,
          new KernelDentryLeases(new LinuxScheduler(), line -> {}),
          new FuseServer(kernel, Duration.ZERO, (header, operation, reply) -> {}, line -> {})
              .kernelCache());

  /// Records notifications and rejects the first `rejections` of them, as for an unknown node.
  private static final class FakeKernel implements FuseChannel {
    private final List<Long> notified = new ArrayList<>();
    private int rejections;

    @Override
    public long read(MemorySegment request) {
      return -1;
    }

    @Override
    public boolean write(MemorySegment notification) {
      notified.add(notification.get(ValueLayout.JAVA_LONG_UNALIGNED, NODE_OFFSET));
      return --rejections < 0;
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
        false,
        0,
        0);
  }

  private Node file(String name, long inode) throws Exception {
    return nodes.recordLookup(nodes.node(NodeTable.ROOT), name, status(inode, FileType.REGULAR));
  }

  @Test
  void invalidatesEachCachedNodeOnce() throws Exception {
    Node file = file("f", 12);
    Node forgotten = file("g", 13);
    Node other = file("h", 15);
    List.of(file, forgotten).forEach(node -> node.grantCaching(System.nanoTime()));
    nodes.forget(forgotten.id(), 1);
    invalidator.invalidate("demo", List.of(12L, 13L, 14L, 15L));
    assertEquals(List.of(file.id()), kernel.notified);
    other.grantCaching(System.nanoTime());
    invalidator.invalidate("demo", List.of());
    assertEquals(List.of(file.id(), other.id()), kernel.notified);
  }

  @Test
  void retriesWhileLookupReplyIsInFlight() throws Exception {
    Node file = file("f", 12);
    file.grantCaching(System.nanoTime() + Duration.ofHours(1).toNanos());
    kernel.rejections = 5;
    invalidator.invalidate("demo", List.of(12L));
    assertEquals(6, kernel.notified.size());
  }

  @Test
  void retriesStopWhenCacheTimeoutExpires() throws Exception {
    Node file = file("f", 12);
    kernel.rejections = Integer.MAX_VALUE;
    long start = System.nanoTime();
    file.grantCaching(start + Duration.ofMillis(50).toNanos());
    invalidator.invalidate("demo", List.of(12L));
    assertTrue(System.nanoTime() - start >= Duration.ofMillis(50).toNanos());
  }
}
