package io.skerry.client.internal.write;

import io.skerry.client.CommitAttributes;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.ContentCalls;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.layout.ExtentPageRequest;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.read.ContentReader;
import io.skerry.client.internal.read.ReadCursor;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.types.ErrorCode;
import java.io.InputStream;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/// Combines a writer and a reader on one file. Provides read-your-writes by committing before a
/// modified range is read. Between commits it reads a single version.
public final class ContentEditor {
  private final DataContext context;
  private final ContentWriter writer;
  private final boolean append;
  private Optional<ContentReader> reader = Optional.empty();

  /// Number of reads in progress per reader.
  private final Map<ContentReader, Integer> reads = new ConcurrentHashMap<>();

  /// Readers of earlier versions that are still in use. Weak, because a stream may never be closed.
  private final Set<ContentReader> retiredReaders = Collections.newSetFromMap(new WeakHashMap<>());

  /// Whether the size must be refreshed from the server.
  private boolean sizeStale;

  private ContentEditor(DataContext context, ContentWriter writer, boolean append) {
    this.context = context;
    this.writer = writer;
    this.append = append;
  }

  public static ContentEditor open(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    return open(context, context.calls(), path, options);
  }

  /// @param opener sends the open request, but no later ones
  static ContentEditor open(
      DataContext context, ContentCalls opener, RemotePath path, CreateOptions options)
      throws SkerryException {
    if (options.ifExists() == CreateOptions.IfExists.FAIL_AT_COMMIT) {
      throw new IllegalArgumentException("creatingOnCommit() is not supported for editing");
    }
    boolean append = options.ifExists() == CreateOptions.IfExists.APPEND;
    return new ContentEditor(
        context, ContentWriter.openShared(context, opener, path, options), append);
  }

  /// Fetches without holding the lock, so that reads run concurrently.
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    try {
      return readOnce(position, bytes, offset, length);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.VERSION_CONFLICT) {
        throw e;
      }
      return readLatest(position, bytes, offset, length);
    }
  }

  /// Reads the latest version after a version conflict. Other clients may commit between any two
  /// requests, so the file is reopened for each extent page.
  private synchronized int readLatest(long position, byte[] bytes, int offset, int length)
      throws SkerryException {
    sync();
    int done = 0;
    while (done < length) {
      long readPosition = position + done;
      ContentReader latest = openReader(ExtentPageRequest.covering(readPosition, length - done));
      if (readPosition >= latest.status().size()) {
        return done == 0 ? -1 : done;
      }
      int count = (int) Math.min(length - done, latest.bytesToPageEnd(readPosition));
      done += latest.read(readPosition, bytes, offset + done, count);
    }
    return done;
  }

  private int readOnce(long position, byte[] bytes, int offset, int length) throws SkerryException {
    ContentReader current;
    synchronized (this) {
      current = readerOf(position, length);
      reads.merge(current, 1, Integer::sum);
    }
    try {
      return current.read(position, bytes, offset, length);
    } finally {
      reads.computeIfPresent(current, (key, count) -> count == 1 ? null : count - 1);
    }
  }

  /// Returns a stream over the current data from an offset.
  public InputStream stream(long from) throws SkerryException {
    return new EditorStream(this, from);
  }

  synchronized ReadCursor cursor(long from) throws SkerryException {
    return reader().stream(from);
  }

  /// Returns a reader that reflects all local writes to a range, committing only if necessary.
  private ContentReader readerOf(long position, int length) throws SkerryException {
    writer.checkOpen();
    boolean within = !append && position <= writer.status().size() - length;
    if (within && !writer.isRangeDirty(position, position + length)) {
      ContentReader committed = committedReader();
      if (position <= committed.status().size() - length) { // it may have been truncated
        return committed;
      }
    }
    return reader();
  }

  /// Commits pending writes and returns a reader that reflects them.
  private ContentReader reader() throws SkerryException {
    writer.checkOpen();
    if (writer.isDirty()) {
      sync();
    }
    return committedReader();
  }

  private ContentReader committedReader() throws SkerryException {
    return reader.isPresent() ? reader.get() : openReader(ExtentPageRequest.BEGINNING);
  }

  private ContentReader openReader(ExtentPageRequest pageRequest) throws SkerryException {
    retireReader();
    WriteLease lease = writer.lease(); // the file may have been renamed or unlinked
    OpenFileReply reply =
        context
            .calls()
            .open(lease.path(), lease.inode(), lease.handle(), lease::fetchReadHandle, pageRequest);
    reader =
        Optional.of(
            ContentReader.of(
                context, lease.path(), reply, pageRequest.from(), /* leased= */ false));
    return reader.get();
  }

  public synchronized void write(long position, byte[] bytes, int offset, int length)
      throws SkerryException {
    if (append) {
      writer.write(bytes, offset, length);
    } else {
      long version = writer.status().version();
      try {
        writer.write(position, bytes, offset, length);
      } finally {
        if (writer.status().version() != version) {
          retireReader(); // the write triggered a commit
        }
      }
    }
  }

  /// Returns the size including uncommitted writes. In append mode this commits first.
  public synchronized long size() throws SkerryException {
    writer.checkOpen();
    if (sizeStale) {
      writer.updateStatus(context.calls().stat(inodePath()));
      sizeStale = false;
    }
    if (!append) {
      return writer.size();
    }
    sync();
    return writer.status().size();
  }

  public synchronized void truncate(long size) throws SkerryException {
    retireReader();
    writer.truncate(size);
  }

  /// Truncates only if the file, including other clients' commits, is longer than `size`.
  public synchronized void shrink(long size) throws SkerryException {
    refresh();
    if (size < size()) {
      truncate(size);
    }
  }

  public synchronized void sync() throws SkerryException {
    sync(CommitAttributes.NONE);
  }

  /// Commits pending writes, if any, together with these attributes.
  public synchronized void sync(CommitAttributes attributes) throws SkerryException {
    if (writer.isDirty()) {
      retireReader();
    }
    writer.sync(attributes);
  }

  /// Makes other clients' commits visible to subsequent calls.
  public synchronized void refresh() {
    sizeStale = true;
    retireReader();
  }

  /// Detaches the current reader. Reads in progress finish on their version.
  private void retireReader() {
    reader.ifPresent(retiredReaders::add);
    reader = Optional.empty();
    for (Iterator<ContentReader> iterator = retiredReaders.iterator(); iterator.hasNext(); ) {
      ContentReader old = iterator.next();
      if (!reads.containsKey(old) && !old.hasOpenStreams()) {
        old.close();
        iterator.remove();
      }
    }
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  public RemotePath inodePath() {
    return writer.lease().inodePath();
  }

  /// Returns the attributes as of the last commit.
  public FileStatus status() {
    return writer.status();
  }

  public boolean hasFailed() {
    return writer.hasFailed();
  }

  public synchronized void close() throws SkerryException {
    closeReaders();
    writer.close();
  }

  public synchronized void abort() {
    closeReaders();
    writer.abort();
  }

  private void closeReaders() {
    reader.ifPresent(ContentReader::close);
    retiredReaders.forEach(ContentReader::close);
    retiredReaders.clear();
  }
}
