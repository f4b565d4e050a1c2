package io.skerry.fuse.writeback;

import io.skerry.client.FileEditor;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.StalePages.Range;
import io.skerry.fuse.tree.Node;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A handle of a file whose creation is queued: the one that created it, or a read-only one. If it
/// is still open when the creation commits, it becomes an ordinary handle. Thread-safe.
public final class QueuedHandle {
  /// Converts the handle into an ordinary one.
  public interface Handover {
    /// Registers the creating handle.
    ///
    /// @param remaining data that follows the committed content
    /// @param written when that data was last written
    void openWriter(Node node, FileEditor editor, MemorySegment remaining, Instant written)
        throws SkerryException;

    /// Registers a read-only handle.
    void openReader(Node node, String path) throws SkerryException, FuseException;

    /// Releases the registered handle, which the kernel closed during the handover.
    void release() throws SkerryException;
  }

  private final DelegatedTree tree;
  private final QueuedChange creation;
  private final CachedInode inode;
  private final NewFile file;
  private final Handover handover;
  private final boolean writes;
  private boolean released;
  private boolean handedOver;
  private @Nullable SkerryException failure;

  QueuedHandle(DelegatedTree tree, QueuedChange creation, Handover handover, boolean writes) {
    this.tree = tree;
    this.creation = creation;
    this.inode = creation.inode;
    this.file = Objects.requireNonNull(creation.file);
    this.handover = handover;
    this.writes = writes;
    file.handles.add(this);
  }

  /// Returns the node and its current attributes.
  public DelegatedTree.Entry entry() {
    synchronized (tree) {
      return new DelegatedTree.Entry(creation.node, inode.attributes());
    }
  }

  private boolean isBuffering() {
    return inode.unsent != null && !inode.synchronous && tree.isActive();
  }

  /// Buffers a write at the end of the file. Returns false if it needs an ordinary handle.
  public boolean write(Operation.Write write, int thread) {
    synchronized (tree) {
      long start = inode.size;
      long end = start + write.data().byteSize();
      boolean sequential = write.append() || write.offset() == start;
      if (!isBuffering()
          || !sequential
          || write.sync()
          || write.mapped()
          || end > NewFile.MAX_BYTES) {
        return false;
      }
      file.append(write.data());
      inode.size = end;
      inode.markModified(tree.now());
      tree.queue.addBytes(end - start);
      creation.node.pages().recordWrite(new Range(start, end), thread);
      return true;
    }
  }

  /// Includes this handle's writes in the creation. Returns false if that is too late.
  public boolean complete() {
    synchronized (tree) {
      if (!isBuffering()) {
        return false;
      }
      if (writes) {
        creation.mergeCurrentState();
      }
      return true;
    }
  }

  /// Closes the handle without waiting. Returns false if it has become an ordinary one.
  public boolean release() {
    synchronized (tree) {
      released = true;
      if (!hasRemainingData()) {
        file.handles.remove(this);
        tree.queue.onReleased(creation);
      }
      return !handedOver;
    }
  }

  /// Commits the creation and waits until the handle is an ordinary one.
  ///
  /// @throws SkerryException if the file could not be created, or UNAVAILABLE after a timeout
  public void awaitHandover() throws SkerryException {
    synchronized (tree) {
      inode.synchronous = true;
      tree.queue.await(creation.sequence);
      if (failure != null) {
        throw failure;
      }
    }
  }

  boolean hasRemainingData() {
    return writes && !file.isComplete();
  }

  /// Opens the committed file. Must be called without the tree's monitor.
  void handOver(String path) throws SkerryException, FuseException {
    if (writes) {
      handover.openWriter(
          creation.node, tree.delegation.edit(path), file.remainingContent(), inode.mtime);
    } else {
      handover.openReader(creation.node, path);
    }
    synchronized (tree) {
      handedOver = true;
      if (!released) {
        return;
      }
    }
    handover.release();
  }

  void fail(SkerryException error) {
    synchronized (tree) {
      failure = error;
    }
  }
}
