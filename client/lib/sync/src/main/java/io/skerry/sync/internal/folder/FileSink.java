package io.skerry.sync.internal.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskCall;
import io.skerry.disk.DiskException;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.EntryException;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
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

/// Writes one of the [PartialFiles]. A log beside it holds the hash of the tag, followed by the
/// length and CRC of each block. A resumed transfer keeps the leading blocks that match the log, so
/// neither file needs to be flushed before the commit. Blocks that the kernel has copied have no
/// CRC: they are flushed before they are logged, with the negated length in both fields.
final class FileSink implements Sink {
  private static final int BLOCK_BYTES = 1 << 20;

  /// A shorter range is not worth a flush.
  private static final int MIN_KERNEL_COPY_BYTES = 8 << 20;

  private static final int KERNEL_COPY_STEP_BYTES = 32 << 20;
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
      int logged = log.getInt();
      int crc = log.getInt();
      int length = Math.abs(logged);
      if (length <= 0 || length > BLOCK_BYTES) {
        break;
      }
      byte[] block = partial.data().read(position, length);
      CRC32C actual = new CRC32C();
      actual.update(block);
      if (block.length != length || crc != (logged < 0 ? logged : (int) actual.getValue())) {
        break;
      }
      chunker.write(block);
      position += length;
      logPosition += RECORD_BYTES;
    }
    long intact = sameTag ? logPosition : 0;
    partial.log().truncate(intact);
    if (log.capacity() > intact) {
      partial.log().sync(); // The dropped records must never vouch for other data.
    }
    partial.data().truncate(position);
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
    Objects.checkFromIndexSize(offset, length, bytes.length);
    store(bytes, offset, length);
    chunker.write(bytes, offset, length);
  }

  private void store(byte[] bytes, int offset, int length) throws IOException {
    checkOpen();
    try {
      for (int done = 0; done < length; ) {
        int count = Math.min(length - done, Math.min(ZEROS.length, BLOCK_BYTES - blockBytes));
        byte[] part =
            count == bytes.length
                ? bytes
                : Arrays.copyOfRange(bytes, offset + done, offset + done + count);
        writeSparse(writer.trash(), partial.data(), position, part);
        checksum.update(part);
        position += count;
        blockBytes += count;
        done += count;
        if (blockBytes == BLOCK_BYTES) {
          checkpoint();
        }
      }
    } catch (DiskException e) {
      throw discard(e);
    }
  }

  /// Ends the transfer after a failed write. Otherwise a file that does not fit keeps the disk
  /// full.
  private EntryException discard(DiskException cause) throws IOException {
    closed = true;
    try (partial) {
      partial.discard();
    }
    return new EntryException(path, cause.getReason(), cause);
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
    extendTo(position);
    log(record);
    blockBytes = 0;
    checksum.reset();
  }

  /// Includes a final hole in the file.
  private void extendTo(long size) throws IOException {
    if (partial.data().size() != size) {
      writer.trash().withSpace(DiskCall.of(() -> partial.data().truncate(size)));
    }
  }

  private void log(byte[] records) throws IOException {
    writer.trash().withSpace(DiskCall.of(() -> partial.log().write(logPosition, records)));
    logPosition += records.length;
  }

  @Override
  public void skip(long length) throws IOException {
    for (long left = length; left > 0; left -= ZEROS.length) {
      write(ZEROS, 0, (int) Math.min(left, ZEROS.length));
    }
  }

  @Override
  public boolean reuse(String from, Entry basis, PieceIndex pieces, long offset, long length)
      throws IOException {
    checkOpen();
    if (rejected.contains(basis) || offset < 0 || length > basis.size() - offset) {
      return false;
    }
    long start = position;
    try (FileSource source = open(from, basis)) {
      copy(source, offset, length);
    } catch (StaleEntryException | FileSystemException e) {
      if (position != start) {
        close(); // The chunker lacks these bytes.
        throw e;
      }
      rejected.add(basis);
      return false;
    }
    extendTo(position);
    chunker.append(
        (at, target, index, count) -> {
          if (partial.data().read(start + at - offset, target, index, count) < count) {
            throw new EntryException(path, "the partial file was truncated");
          }
        },
        pieces,
        offset,
        length);
    return true;
  }

  private FileSource open(String from, Entry basis) throws IOException {
    try (Descriptor parent = writer.tree().openParent(from)) {
      FileSource source = FileSource.open(parent, TreePath.name(from), basis);
      try {
        if (!verified.contains(basis)) {
          source.verifyContent();
          verified.add(basis);
        }
        return source;
      } catch (IOException e) {
        source.close();
        throw e;
      }
    }
  }

  /// Stores a range without hashing it. Keeps no byte that was read after the source had changed.
  void copy(FileSource source, long offset, long length) throws IOException {
    if (length >= MIN_KERNEL_COPY_BYTES && copyInKernel(source, offset, length)) {
      return;
    }
    byte[] bytes = new byte[(int) Math.min(length, Descriptor.BUFFER_BYTES)];
    for (long done = 0; done < length; done += bytes.length) {
      int count = (int) Math.min(length - done, bytes.length);
      if (source.file().read(offset + done, bytes, 0, count) < count) {
        throw new StaleEntryException(source.file().pathOf(""));
      }
      source.verify(); // Before the write, because a resumed transfer trusts what was written.
      store(bytes, 0, count);
    }
  }

  /// Appends all of a range or, if it returns false or fails, nothing.
  private boolean copyInKernel(FileSource source, long offset, long length) throws IOException {
    checkpoint();
    try {
      for (long done = 0; done < length; done += KERNEL_COPY_STEP_BYTES) {
        checkOpen();
        long count = Math.min(length - done, KERNEL_COPY_STEP_BYTES);
        if (!source.file().copyTo(partial.data(), offset + done, position + done, count)) {
          return false;
        }
        source.verify(); // A write changes the stamp before the data.
      }
      logFlushed(length);
      return true;
    } finally {
      if (!closed) {
        partial.data().truncate(position);
      }
    }
  }

  private void logFlushed(long length) throws IOException {
    ByteBuffer records =
        ByteBuffer.allocate(Math.toIntExact(((length - 1) / BLOCK_BYTES + 1) * RECORD_BYTES));
    for (long left = length; left > 0; left -= BLOCK_BYTES) {
      int negated = (int) -Math.min(left, BLOCK_BYTES);
      records.putInt(negated).putInt(negated);
    }
    try {
      extendTo(position + length);
      partial.data().sync();
      log(records.array());
    } catch (DiskException e) {
      throw discard(e); // A later flush would not report the error again.
    }
    position += length;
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
      if (expected.isFile() && !verified.contains(expected)) {
        open(path, expected).close();
      }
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
