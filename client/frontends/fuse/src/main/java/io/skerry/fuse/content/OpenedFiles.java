package io.skerry.fuse.content;

import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.prefetch.PrefetchedFiles;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// The mount's open file table: one reference-counted {@link OpenedFile} per node, plus the
/// resources they share. Thread-safe.
public final class OpenedFiles {
  final NodeTable nodes;
  final PrefetchedFiles prefetched;
  final OpenStreams streams = new OpenStreams(System::nanoTime);
  final AtomicLong dirtyBytes = new AtomicLong();
  final Consumer<String> log;
  private final Map<Long, OpenedFile> open = new ConcurrentHashMap<>();

  /// Files that were closed during an outage. Each keeps one reference until its writes are
  /// committed.
  private final Set<OpenedFile> retained = ConcurrentHashMap.newKeySet();

  public OpenedFiles(NodeTable nodes, PrefetchedFiles prefetched, Consumer<String> log) {
    this.nodes = nodes;
    this.prefetched = prefetched;
    this.log = log;
  }

  /// Returns the files that are open.
  public List<OpenedFile> all() {
    return List.copyOf(open.values());
  }

  /// Opens a file and takes a reference, which the caller must {@link #release}.
  ///
  /// @param files the caller's file system view
  /// @throws SkerryException if the open fails; no reference is taken in that case
  public OpenedFile open(FileSystem files, Node node, String path, boolean read, boolean write)
      throws SkerryException, FuseException {
    OpenedFile file = retain(node);
    try {
      if (write) {
        file.openToWrite(files, path);
      }
      if (read) {
        file.openToRead(files, path);
      }
      return file;
    } catch (SkerryException | FuseException | RuntimeException e) {
      release(file);
      throw e;
    }
  }

  /// Returns the path for opening a node. Prefers the name, so that directory permissions are
  /// checked. A node without a name can be reopened only by a user that has it open.
  public String path(FileSystem files, Node node) throws FuseException {
    try {
      return nodes.path(node);
    } catch (FuseException e) {
      return find(node).flatMap(file -> file.inodePath(files)).orElseThrow(() -> e);
    }
  }

  /// Takes a reference to a newly created file.
  public OpenedFile registerCreated(FileSystem files, Node node, FileEditor editor) {
    OpenedFile file = retain(node);
    file.installEditor(files, editor);
    return file;
  }

  private OpenedFile retain(Node node) {
    nodes.pin(node);
    return open.compute(
        node.id(),
        (id, existing) -> {
          OpenedFile file = existing == null ? new OpenedFile(this, node) : existing;
          file.handleCount.incrementAndGet();
          return file;
        });
  }

  /// Returns the node's file if it is open.
  public Optional<OpenedFile> find(Node node) {
    return Optional.ofNullable(open.get(node.id()));
  }

  /// Returns the number of open handles on the node.
  public int handleCount(Node node) {
    return find(node).map(file -> file.handleCount.get()).orElse(0);
  }

  /// Releases a reference. Releasing the last one commits pending writes.
  public void release(OpenedFile file) {
    Node node = file.node();
    AtomicBoolean kept = new AtomicBoolean();
    open.computeIfPresent(
        node.id(),
        (id, existing) -> {
          kept.set(existing.handleCount.get() == 1 && !tryCommit(existing));
          if (kept.get() || existing.handleCount.decrementAndGet() > 0) {
            return existing;
          }
          closeAndLog(existing);
          return null;
        });
    if (kept.get()) {
      retained.add(file);
    } else {
      nodes.unpin(node);
    }
  }

  private boolean tryCommit(OpenedFile file) {
    try {
      return file.tryCommit();
    } catch (SkerryException | RuntimeException e) {
      log.accept("uncommitted writes were lost: " + e.getMessage());
      return true;
    }
  }

  /// Tries again to commit the files that were closed during an outage.
  void releaseRetained() {
    for (OpenedFile file : List.copyOf(retained)) {
      if (tryCommit(file)) {
        retained.remove(file);
        release(file);
      }
    }
  }

  private void closeAndLog(OpenedFile file) {
    try {
      file.close();
    } catch (SkerryException e) {
      // There is no caller to report to. close(2) has already returned the error, except for mmap
      // writes.
      log.accept("uncommitted writes were lost: " + e.getMessage());
    }
  }

  /// Commits all open files at unmount.
  public void commitAll() {
    for (OpenedFile file : all()) {
      try {
        file.commitOrDiscard();
      } catch (SkerryException e) {
        log.accept("uncommitted writes were lost: " + e.getMessage());
      }
    }
  }

  /// Closes all remaining files at unmount.
  public void closeAll() {
    for (OpenedFile file : all()) {
      if (open.remove(file.node().id(), file)) {
        closeAndLog(file);
      }
    }
  }
}
