package io.skerry.fuse.writeback;

import io.skerry.client.FileEditor;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.StalePages.Range;
import io.skerry.fuse.tree.Node;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The handle that created a file, and the data written sequentially through it. If it is still
/// open when the creation commits, it becomes an ordinary handle. Thread-safe.
///
/// The creation contains only the data up to the last `close`, `fsync` or attribute change. The
/// default mode commits at the same points, so a crash exposes no other partial content.
public final class NewFile {
  /// The largest file whose content is queued.
  static final int MAX_BYTES = 1 << 20;

  /// Converts the handle into an ordinary one.
  public interface Handover {
    /// Registers the handle with an editor of the committed file.
    ///
    /// @param remaining data that follows the committed content
    void open(Node node, FileEditor editor, MemorySegment remaining) throws SkerryException;

    /// Releases the registered handle, which the kernel closed during the handover.
    void release() throws SkerryException;
  }

  private final DelegatedTree tree;
  private final QueuedChange creation;
  private final CachedInode inode;
  final Handover handover;
  private byte[] content = new byte[0];
  private int completedBytes;
  boolean released;
  boolean handedOver;
  private @Nullable SkerryException failure;

  NewFile(DelegatedTree tree, QueuedChange creation, Handover handover) {
    this.tree = tree;
    this.creation = creation;
    this.inode = creation.inode;
    this.handover = handover;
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
      int length = (int) write.data().byteSize();
      int start = (int) inode.size;
      int end = start + length;
      boolean sequential = write.append() || write.offset() == start;
      if (!isBuffering() || !sequential || write.sync() || write.mapped() || end > MAX_BYTES) {
        return false;
      }
      if (end > content.length) {
        content = Arrays.copyOf(content, Math.clamp(2L * content.length, end, MAX_BYTES));
      }
      MemorySegment.copy(write.data(), ValueLayout.JAVA_BYTE, 0, content, start, length);
      inode.size = end;
      inode.markModified();
      tree.queue.addBytes(length);
      creation.node.pages().recordWrite(new Range(start, end), thread);
      return true;
    }
  }

  /// Includes the data written so far in the creation. Returns false if that is too late.
  public boolean complete() {
    synchronized (tree) {
      if (!isBuffering()) {
        return false;
      }
      completedBytes = (int) inode.size;
      creation.attributes = inode.toEntryAttributes();
      return true;
    }
  }

  /// Closes the handle without waiting. Returns false if it has become an ordinary one.
  public boolean release() {
    synchronized (tree) {
      released = true;
      tree.queue.onReleased(creation);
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

  ByteBuffer completedContent() {
    return ByteBuffer.wrap(content, 0, completedBytes);
  }

  MemorySegment remainingContent() {
    return MemorySegment.ofArray(content).asSlice(completedBytes, inode.size - completedBytes);
  }

  boolean needsHandover() {
    return !released || completedBytes < inode.size;
  }

  /// Frees the content once the creation has been committed or has failed.
  void finish(@Nullable SkerryException error) {
    failure = error;
    content = new byte[0];
  }
}
