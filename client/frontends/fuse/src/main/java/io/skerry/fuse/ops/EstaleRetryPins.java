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

/// Ensures that the kernel's single retry after ESTALE succeeds (ADR 0029).
///
/// If a file is replaced between its lookup and its use, the mount returns ESTALE and the kernel
/// retries once; a second ESTALE would reach the application. The file found by the retry's lookup
/// is therefore pinned open briefly and accessed by inode, even if it is replaced again.
final class EstaleRetryPins {
  /// Time allowed for the retry's path walk over a high-latency link.
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PIN_DURATION = Duration.ofSeconds(2);

  /// Bounds the attempts when the file is replaced each time before it can be opened.
  private static final int MAX_ATTEMPTS = 16;

  private final NodeTable nodes;
  private final OpenedFiles openFiles;

  // Keyed by the ID of the calling thread.
  private final Map<Integer, Object> retrying = new ConcurrentHashMap<>();
  private final Map<Integer, Pin> pins = new ConcurrentHashMap<>();

  EstaleRetryPins(NodeTable nodes, OpenedFiles openFiles) {
    this.nodes = nodes;
    this.openFiles = openFiles;
  }

  private record Pin(Node node, Object token) {}

  /// Records that a thread received ESTALE and will retry.
  void expectRetry(int thread) {
    Object token = new Object();
    retrying.put(thread, token);
    schedule(RETRY_TIMEOUT, () -> retrying.remove(thread, token));
  }

  /// Ends the retry once an operation on a regular file succeeds. A lookup does not end it, because
  /// one retry may issue two.
  void onSuccess(int thread, Node node) {
    if (node.type() == FileType.REGULAR) {
      retrying.remove(thread);
    }
  }

  /// Pins the named file if the thread is retrying. Call before replying to a lookup.
  ///
  /// @return the status of the pinned file, or empty if none was pinned
  Optional<LeasedStatus> pinIfRetrying(int thread, FileSystem userFiles, Node parent, String name)
      throws SkerryException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS && retrying.containsKey(thread); attempt++) {
      String path = nodes.path(parent, name);
      LeasedStatus found = CachedFiles.of(userFiles).lookup(path);
      if (found.status().type() != FileType.REGULAR) {
        break;
      }
      Node node = nodes.recordLookup(parent, name, found.status());
      try {
        addPin(thread, openFiles.open(userFiles, node, path, /* read= */ true, /* write= */ false));
        return Optional.of(found);
      } catch (FuseException e) {
        // The file was replaced again; retry.
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NOT_FOUND) {
          retrying.remove(thread); // no read permission: fall back to access by name
        }
      } finally {
        nodes.forget(node.id(), 1); // undo the lookup count; the kernel has no reply yet
      }
    }
    return Optional.empty();
  }

  private void addPin(int thread, OpenedFile file) {
    Pin pin = new Pin(file.node(), new Object());
    pins.put(thread, pin);
    schedule(
        PIN_DURATION,
        () -> {
          pins.remove(thread, pin);
          openFiles.release(file);
        });
  }

  /// Returns whether the node is pinned for this thread's retry.
  boolean isPinned(int thread, Node node) {
    Pin pin = pins.get(thread);
    return pin != null && pin.node() == node;
  }

  private static void schedule(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(
            delay.toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread)
        .execute(task);
  }
}
