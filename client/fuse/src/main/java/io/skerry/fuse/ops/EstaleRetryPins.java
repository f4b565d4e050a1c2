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

/// When a file is replaced between the lookup of its name and its use, the kernel is told ESTALE
/// and tries once more; the second ESTALE would go to the program. So what that lookup finds is
/// held open for a moment, and reached by its number whatever becomes of the name (ADR 0139).
final class EstaleRetryPins {
  /// For the way to the name, over a long line.
  private static final Duration EXPECTED = Duration.ofSeconds(10);

  private static final Duration HELD = Duration.ofSeconds(2);

  /// Of a name that stands for another file each time before that is open.
  private static final int MAX_LOOKS = 16;

  private final NodeTable nodes;
  private final OpenedFiles opened;

  // By the thread that calls.
  private final Map<Integer, Object> expected = new ConcurrentHashMap<>();
  private final Map<Integer, Hold> held = new ConcurrentHashMap<>();

  EstaleRetryPins(NodeTable nodes, OpenedFiles opened) {
    this.nodes = nodes;
    this.opened = opened;
  }

  private record Hold(Node node, Object unique) {}

  /// A thread is told ESTALE.
  void expect(int thread) {
    Object unique = new Object();
    expected.put(thread, unique);
    after(EXPECTED, () -> expected.remove(thread, unique));
  }

  /// A thread has got to a node. Not by a lookup: the kernel may look twice for one try.
  void reached(int thread, Node node) {
    if (node.type() == FileType.REGULAR) {
      expected.remove(thread);
    }
  }

  /// Before a lookup is answered.
  ///
  /// @return the file that the name stood for during this call, if it is held for the thread now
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
        // Another one has the name by now.
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND) {
          expected.remove(thread); // he may not read it, and goes by the name
        }
      } finally {
        nodes.forget(node.id(), 1); // the kernel has not been told yet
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

  /// Whether the thread has just looked it up for its second try.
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
