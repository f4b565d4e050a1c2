package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// Writes a file in the state directory. A log beside it holds the hash of the tag, followed by the
/// length and CRC of each block. A resumed transfer keeps the leading blocks that match the log, so
/// neither file needs to be flushed before the commit.
final class FileSink implements Sink {
  private static final int BLOCK_BYTES = 1 << 20;
  private static final int RECORD_BYTES = 2 * Integer.BYTES;
  private static final byte[] ZEROS = new byte[Descriptor.BUFFER_BYTES];

  private final FolderWriter writer;
  private final String path;
  private final Entry expected;
  private final Attributes attributes;
  private final PartialFiles.Partial partial;
  private final Chunker chunker = new Chunker();
  private final CRC32C checksum = new CRC32C();
  private final Set<Entry> verified = new HashSet<>();
  private final Set<Entry> rejected = new HashSet<>();
  private long position;
  private long logPosition = Digest.BYTES;
  private int blockBytes;
  private boolean resumable;
  private boolean closed;

  FileSink(
      FolderWriter writer,
      String path,
      Entry expected,
      Attributes attributes,
      PartialFiles.Partial partial) {
    this.writer = writer;
    this.path = path;
    this.expected = expected;
    this.attributes = attributes;
    this.partial = partial;
  }

  /// Keeps the intact data of an earlier sink with the same tag. Must be called first.
  void resume(String tag) throws IOException {
    resumable = !tag.isEmpty();
    Digest header = Digest.of(tag.getBytes(UTF_8));
    ByteBuffer log = ByteBuffer.wrap(partial.log().readAll());
    boolean sameTag = log.remaining() >= Digest.BYTES && Digest.read(log).equals(header);
    while (sameTag && log.remaining() >= RECORD_BYTES) {
      int length = log.getInt();
      if (length <= 0 || length > BLOCK_BYTES) {
        break;
      }
      byte[] block = partial.data().read(position, length);
      CRC32C actual = new CRC32C();
      actual.update(block);
      if (block.length != length || (int) actual.getValue() != log.getInt()) {
        break;
      }
      chunker.write(block);
      position += length;
      logPosition += RECORD_BYTES;
    }
    boolean obsolete = !sameTag && log.capacity() > 0;
    partial.data().truncate(position);
    partial.log().truncate(sameTag ? logPosition : 0);
    if (obsolete) {
      partial.log().sync(); // The old records must never appear under the new tag.
    }
    writer.trash().withSpace(DiskCall.of(() -> partial.log().write(0, header.toBytes())));
  }

  /// Writes up to [Descriptor#BUFFER_BYTES] beyond the end of a file, unless they are all zero.
  static void writeSparse(LocalTrash trash, Descriptor file, long at, byte[] bytes)
      throws IOException {
    if (!Arrays.equals(bytes, 0, bytes.length, ZEROS, 0, bytes.length)) {
      trash.withSpace(DiskCall.of(() -> file.write(at, bytes)));
    }
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    checkOpen();
    Objects.checkFromIndexSize(offset, length, bytes.length);
    try {
      for (int done = 0; done < length; ) {
        int count = Math.min(length - done, Math.min(ZEROS.length, BLOCK_BYTES - blockBytes));
        byte[] part =
            count == bytes.length
                ? bytes
                : Arrays.copyOfRange(bytes, offset + done, offset + done + count);
        writeSparse(writer.trash(), partial.data(), position, part);
        chunker.write(part);
        checksum.update(part);
        position += count;
        blockBytes += count;
        done += count;
        if (blockBytes == BLOCK_BYTES) {
          checkpoint();
        }
      }
    } catch (ErrnoException e) {
      closed = true;
      try (partial) {
        partial.discard(); // Otherwise a file that does not fit keeps the disk full.
      }
      throw new EntryException(path, e.getReason(), e);
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new EntryException(path, "the transfer has ended");
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }

  private void checkpoint() throws IOException {
    if (blockBytes == 0) {
      return;
    }
    byte[] record =
        ByteBuffer.allocate(RECORD_BYTES)
            .putInt(blockBytes)
            .putInt((int) checksum.getValue())
            .array();
    if (partial.data().status().size() != position) {
      writer.trash().withSpace(DiskCall.of(() -> partial.data().truncate(position)));
    }
    writer.trash().withSpace(DiskCall.of(() -> partial.log().write(logPosition, record)));
    logPosition += RECORD_BYTES;
    blockBytes = 0;
    checksum.reset();
  }

  @Override
  public void skip(long length) throws IOException {
    for (long left = length; left > 0; left -= ZEROS.length) {
      write(ZEROS, 0, (int) Math.min(left, ZEROS.length));
    }
  }

  @Override
  public boolean reuse(String from, Entry basis, long offset, long length) throws IOException {
    if (rejected.contains(basis) || offset < 0 || length > basis.size() - offset) {
      return false;
    }
    long start = position;
    try (Descriptor parent = writer.tree().openParent(from);
        FileSource source = FileSource.open(parent, TreePath.name(from), basis)) {
      if (!verified.contains(basis)) {
        source.verifyDigest();
        verified.add(basis);
      }
      for (long done = 0; done < length; done += Descriptor.BUFFER_BYTES) {
        int count = (int) Math.min(length - done, Descriptor.BUFFER_BYTES);
        byte[] bytes = source.file().read(offset + done, count);
        source.verify(); // Before the write, because a resumed transfer trusts what was written.
        if (bytes.length != count) {
          throw new StaleEntryException(from);
        }
        write(bytes, 0, count);
      }
      return true;
    } catch (StaleEntryException | FileSystemException e) {
      if (position != start) {
        throw e;
      }
      rejected.add(basis);
      return false;
    }
  }

  @Override
  public Optional<Digest> finish() {
    return Optional.of(chunker.finish().fingerprint());
  }

  @Override
  public Outcome.Applied commit() throws IOException {
    checkOpen();
    closed = true;
    try (partial) {
      checkpoint();
      partial.data().sync(); // This can take long, and the transfer is still resumable here.
      Layout layout = chunker.finish();
      return writer
          .newBatch()
          .commit(
              path,
              expected,
              verified.contains(expected),
              attributes,
              (directory, name) -> {
                partial.moveTo(directory, name);
                return layout;
              });
    }
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      try (partial) {
        if (position == 0 || !resumable) {
          partial.discard();
        } else {
          checkpoint();
        }
      }
    }
  }
}
