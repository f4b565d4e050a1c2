package io.skerry.fuse.writeback;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Drives the queue by hand. Its timeout is zero, so a wait that would block throws instead.
final class ChangeQueueTest {
  private final Object monitor = new Object();
  private final ChangeQueue queue = new ChangeQueue(monitor, Duration.ZERO);
  private final Node node;

  ChangeQueueTest() throws FuseException {
    node = new NodeTable(FakeDelegation.directory(1), Set.of()).node(NodeTable.ROOT);
  }

  private QueuedChange add(int bytes) {
    var inode = new CachedInode(2, FileType.REGULAR, new Dentry(1, "file"), Instant.EPOCH);
    var change = new QueuedChange(inode, node, /* creates= */ true);
    inode.size = bytes;
    inode.unsent = change;
    change.file = new NewFile();
    queue.add(change);
    return change;
  }

  @Test
  void flushWaitsForEarlierChangesOnly() throws SkerryException {
    synchronized (monitor) {
      QueuedChange first = add(0);
      long flushed = queue.expedite();
      assertEquals(List.of(first), queue.takeBatch());
      QueuedChange second = add(0);
      assertThrows(SkerryException.class, () -> queue.await(flushed));

      queue.finishBatch();

      queue.await(flushed);
      assertThrows(SkerryException.class, () -> queue.await(second.sequence));
      assertEquals(List.of(second), queue.remaining());
    }
  }

  @Test
  void batchesAreBoundedAndKeepTheOrder() {
    synchronized (monitor) {
      List<QueuedChange> added = Stream.generate(() -> add(0)).limit(1_500).toList();
      queue.expedite();

      List<QueuedChange> sent = new ArrayList<>(queue.takeBatch());
      assertTrue(sent.size() < added.size());
      assertEquals(added, queue.remaining());
      queue.finishBatch();
      sent.addAll(queue.takeBatch());
      assertFalse(queue.isEmpty());
      queue.finishBatch();

      assertEquals(added, sent);
      assertTrue(queue.isEmpty());
    }
  }

  @Test
  void sentChangeCanNeitherBeWithdrawnNorAmended() {
    synchronized (monitor) {
      QueuedChange change = add(0);

      queue.takeBatch();

      assertFalse(queue.withdraw(change));
      assertNull(change.inode.unsent);
    }
  }

  @Test
  void capacityReturnsOnlyWhenAChangeIsCommittedOrWithdrawn() throws SkerryException {
    synchronized (monitor) {
      QueuedChange withdrawn = add((int) ChangeQueue.MIN_WINDOW_BYTES);
      assertThrows(SkerryException.class, queue::awaitCapacity);
      assertTrue(queue.withdraw(withdrawn));
      queue.awaitCapacity();

      add((int) ChangeQueue.MIN_WINDOW_BYTES);
      queue.takeBatch();
      assertThrows(SkerryException.class, queue::awaitCapacity);
      queue.finishBatch();
      queue.awaitCapacity();
    }
  }
}
