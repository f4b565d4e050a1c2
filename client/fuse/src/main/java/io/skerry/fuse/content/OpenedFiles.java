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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// All files that are open in the mount, one object for each file, and what they may use together.
public final class OpenedFiles {
  final NodeTable nodes;
  final PrefetchedFiles early;
  final OpenStreams streams = new OpenStreams(System::nanoTime);
  final AtomicLong dirtyBytes = new AtomicLong();
  final Consumer<String> log;
  private final Map<Long, OpenedFile> open = new ConcurrentHashMap<>();

  public OpenedFiles(NodeTable nodes, PrefetchedFiles early, Consumer<String> log) {
    this.nodes = nodes;
    this.early = early;
    this.log = log;
  }

  List<OpenedFile> all() {
    return List.copyOf(open.values());
  }

  /// Takes a handle for a file; it must be given back by {@link #release}.
  ///
  /// @param files as the caller may use them
  /// @throws SkerryException if it cannot be opened so; then no handle was taken
  public OpenedFile open(FileSystem files, Node node, String path, boolean read, boolean write)
      throws SkerryException, FuseException {
    OpenedFile file = hold(node);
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

  /// To open it: by its name, so that the way there counts; without any only what is open is opened
  /// again.
  public String path(FileSystem files, Node node) throws FuseException {
    try {
      return nodes.path(node);
    } catch (FuseException e) {
      return of(node).flatMap(file -> file.byNumber(files)).orElseThrow(() -> e);
    }
  }

  /// Takes a handle for a file that was just made.
  public OpenedFile created(FileSystem files, Node node, FileEditor editor) {
    OpenedFile file = hold(node);
    file.made(files, editor);
    return file;
  }

  private OpenedFile hold(Node node) {
    nodes.opened(node);
    return open.compute(
        node.id(),
        (id, known) -> {
          OpenedFile file = known == null ? new OpenedFile(this, node) : known;
          file.holders.incrementAndGet();
          return file;
        });
  }

  /// The open file of a node.
  public Optional<OpenedFile> of(Node node) {
    return Optional.ofNullable(open.get(node.id()));
  }

  /// How many it has.
  public int handles(Node node) {
    return of(node).map(file -> file.holders.get()).orElse(0);
  }

  /// Gives a handle back. What was written is committed with the last one.
  public void release(OpenedFile file) {
    Node node = file.node();
    open.computeIfPresent(
        node.id(),
        (id, known) -> {
          if (known.holders.decrementAndGet() > 0) {
            return known;
          }
          finish(known);
          return null;
        });
    nodes.closed(node);
  }

  private void finish(OpenedFile file) {
    try {
      file.close();
    } catch (SkerryException e) {
      // Nobody is left to be told; closing it has told already, unless it was a mapping.
      log.accept("what was written last is lost: " + e.getMessage());
    }
  }

  /// Commits everything, for the end of the mount.
  public void commitAll() {
    for (OpenedFile file : all()) {
      try {
        file.commit();
      } catch (SkerryException e) {
        log.accept("what was written last is lost: " + e.getMessage());
      }
    }
  }

  /// Ends what is still open, for the end of the mount.
  public void closeAll() {
    for (OpenedFile file : all()) {
      if (open.remove(file.node().id(), file)) {
        finish(file);
      }
    }
  }
}
