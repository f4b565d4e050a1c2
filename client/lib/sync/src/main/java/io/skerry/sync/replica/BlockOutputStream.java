package io.skerry.sync.replica;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;

/// Stores new content block by block. The last block is stored in the transaction that names the
/// file, so a small file costs one commit. Not thread-safe.
final class BlockOutputStream extends OutputStream {
  static final int BLOCK_BYTES = 1 << 20;

  /// A full block of zeros, which is stored as an empty block. Must not be modified.
  static final byte[] ZEROS = new byte[BLOCK_BYTES];

  private final ReplicaTree tree;
  private final long content;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private long blocks;
  private boolean failed;
  private boolean closed;

  /// Starts new content. Must be called inside a transaction and followed by [#release].
  BlockOutputStream(ReplicaTree tree) {
    this(tree, StoreCipher.randomId(), 0);
  }

  /// Continues content after `size` bytes, a whole number of blocks.
  BlockOutputStream(ReplicaTree tree, long content, long size) {
    this.tree = tree;
    this.content = content;
    blocks = size / BLOCK_BYTES;
    tree.acquire(content);
  }

  /// Writes a whole file inside the current transaction.
  static Entry put(ReplicaTree tree, String path, byte[] bytes, Attributes attributes)
      throws IOException {
    long content = StoreCipher.randomId();
    for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
      byte[] block = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + BLOCK_BYTES));
      tree.store().putBlock(content, at / BLOCK_BYTES, block);
    }
    return link(tree, path, content, bytes.length, attributes);
  }

  private static Entry link(
      ReplicaTree tree, String path, long content, long size, Attributes attributes)
      throws IOException {
    tree.createDirectories(TreePath.parent(path));
    Entry previous = tree.stat(path);
    long id = previous.isFile() ? previous.id() : StoreCipher.randomId();
    Entry file = Entry.file(id, content, size, attributes);
    tree.put(path, file);
    return file;
  }

  long position() {
    return blocks * BLOCK_BYTES + buffer.size();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    if (closed || failed) {
      throw new IOException("the stream is closed");
    }
    failed = true; // A wrapper such as PrintWriter may hide an exception from the caller.
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, BLOCK_BYTES - buffer.size());
      buffer.write(bytes, offset + done, count);
      done += count;
      if (buffer.size() == BLOCK_BYTES) {
        tree.store().run(this::storeBuffer);
        blocks++;
        buffer.reset();
      }
    }
    failed = false;
  }

  private void storeBuffer() throws IOException {
    byte[] block = buffer.toByteArray();
    tree.store().putBlock(content, blocks, Arrays.equals(block, ZEROS) ? new byte[0] : block);
  }

  /// Names the blocks stored so far, inside the current transaction.
  void checkpoint(String path) throws IOException {
    link(tree, path, content, blocks * BLOCK_BYTES, ReplicaTree.modifiedNow(0600));
  }

  /// Names the complete content, inside the current transaction.
  Entry commit(String path, Attributes attributes) throws IOException {
    if (failed) {
      throw new EntryException(path, "a part of the content could not be stored");
    }
    if (buffer.size() > 0) {
      storeBuffer();
    }
    return link(tree, path, content, position(), attributes);
  }

  /// Deletes the content unless it has a name. Call it once.
  void release() {
    closed = true;
    ReplicaSource.release(tree, content);
  }

  /// Ends the input; the content can still be committed.
  @Override
  public void close() {
    closed = true;
  }
}
