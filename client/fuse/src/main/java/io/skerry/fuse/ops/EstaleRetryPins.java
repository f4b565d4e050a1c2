package io.skerry.fuse.ops;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.LeasedStatus;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Ensures that the kernel's single retry after ESTALE succeeds (ADR 0139).
///
/// If a file is replaced between its lookup and its use, the mount returns ESTALE and the kernel
/// retries once; a second ESTALE would reach the application. The file found by the retry's lookup
/// is therefore pinned open briefly and accessed by inode, even if it is replaced again.
final class EstaleRetryPins {
  /// Time allowed for the retry's path walk over a high-latency link.
  private static final Duration EXPECTED = Duration.ofSeconds(10);

  private static final Duration HELD = Duration.ofSeconds(2);

  /// Bounds the attempts when the file is replaced each time before it can be opened.
  private static final int MAX_LOOKS = 16;

  private final NodeTable nodes;
  private final OpenedFiles opened;

  // Keyed by the ID of the calling thread.
  private final Map<Integer, Object> expected = new ConcurrentHashMap<>();
  private final Map<Integer, Hold> held = new ConcurrentHashMap<>();

  EstaleRetryPins(NodeTable nodes, OpenedFiles opened) {
    this.nodes = nodes;
    this.opened = opened;
  }

  private record Hold(Node node, Object unique) {}

  /// Records that a thread received ESTALE and will retry.
  void expect(int thread) {
    Object unique = new Object();
    expected.put(thread, unique);
    after(EXPECTED, () -> expected.remove(thread, unique));
  }

  /// Ends the retry once an operation on a regular file succeeds. A lookup does not end it, because
  /// one retry may issue two.
  void reached(int thread, Node node) {
    if (node.type() == FileType.REGULAR) {
      expected.remove(thread);
    }
  }

  /// Pins the named file if the thread is retrying. Call before replying to a lookup.
  ///
  /// @return the status of the pinned file, or empty if none was pinned
  Optional<LeasedStatus> hold(int thread, FileSystem as, Node parent, String name)
      throws SkerryException {
    for (int look = 0; look < MAX_LOOKS && expected.containsKey(thread); look++) {
      String path = nodes.path(parent, name);
      LeasedStatus found = CachedFiles.of(as).find(path);
      if (found.status().type() != FileType.REGULAR) {
        break;
      }
      Node node = nodes.lookedUp(parent, name, found.status());
      try {
        keep(thread, opened.open(as, node, path, /* read= */ true, /* write= */ false));
        return Optional.of(found);
      } catch (FuseException e) {
        // The file was replaced again; retry.
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND) {
          expected.remove(thread); // no read permission: fall back to access by name
        }
      } finally {
        nodes.forget(node.id(), 1); // undo the lookup count; the kernel has no reply yet
      }
    }
    return Optional.empty();
  }

  private void keep(int thread, OpenedFile file) {
    Hold hold = new Hold(file.node(), new Object());
    held.put(thread, hold);
    after(
        HELD,
        () -> {
          held.remove(thread, hold);
          opened.release(file);
        });
  }

  /// Returns whether the node is pinned for this thread's retry.
  boolean holds(int thread, Node node) {
    Hold hold = held.get(thread);
    return hold != null && hold.node() == node;
  }

  private static void after(Duration time, Runnable task) {
    CompletableFuture.delayedExecutor(
            time.toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread)
        .execute(task);
  }
}
