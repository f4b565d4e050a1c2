package io.skerry.client.internal.write;

import io.skerry.client.CommitAttributes;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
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
  private final Set<ContentReader> former = Collections.newSetFromMap(new WeakHashMap<>());

  /// Whether the size must be refreshed from the server.
  private boolean outdated;

  private ContentEditor(DataContext context, ContentWriter writer, boolean append) {
    this.context = context;
    this.writer = writer;
    this.append = append;
  }

  public static ContentEditor open(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    if (options.existing() == CreateOptions.Existing.REFUSED_AT_COMMIT) {
      throw new IllegalArgumentException("creatingOnCommit() is not supported for editing");
    }
    boolean append = options.existing() == CreateOptions.Existing.EXTENDED;
    return new ContentEditor(context, ContentWriter.openShared(context, path, options), append);
  }

  /// Fetches without holding the lock, so that reads run concurrently.
  public int read(long position, byte[] bytes, int offset, int length) throws SkerryException {
    try {
      return readOnce(position, bytes, offset, length);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.VERSION_CONFLICT) {
        throw e;
      }
      return readPresent(position, bytes, offset, length);
    }
  }

  /// Reads the latest version after a version conflict. Other clients may commit between any two
  /// requests, so the file is reopened for each extent page.
  private synchronized int readPresent(long position, byte[] bytes, int offset, int length)
      throws SkerryException {
    sync();
    int done = 0;
    while (done < length) {
      long at = position + done;
      ContentReader present = opened(ExtentPageRequest.over(at, length - done));
      if (at >= present.status().size()) {
        return done == 0 ? -1 : done;
      }
      int count = (int) Math.min(length - done, present.onePage(at));
      done += present.read(at, bytes, offset + done, count);
    }
    return done;
  }

  private int readOnce(long position, byte[] bytes, int offset, int length) throws SkerryException {
    ContentReader used;
    synchronized (this) {
      used = readerOf(position, length);
      reads.merge(used, 1, Integer::sum);
    }
    try {
      return used.read(position, bytes, offset, length);
    } finally {
      reads.computeIfPresent(used, (same, count) -> count == 1 ? null : count - 1);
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
    writer.usable();
    boolean within = !append && position <= writer.status().size() - length;
    if (within && !writer.changes(position, position + length)) {
      ContentReader committed = committed();
      if (position <= committed.status().size() - length) { // it may have been truncated
        return committed;
      }
    }
    return reader();
  }

  /// Commits pending writes and returns a reader that reflects them.
  private ContentReader reader() throws SkerryException {
    writer.usable();
    if (writer.dirty()) {
      sync();
    }
    return committed();
  }

  private ContentReader committed() throws SkerryException {
    return reader.isPresent() ? reader.get() : opened(ExtentPageRequest.BEGINNING);
  }

  private ContentReader opened(ExtentPageRequest wanted) throws SkerryException {
    forgetReader();
    WriteLease held = writer.hold(); // the file may have been renamed or unlinked
    OpenFileReply reply =
        context.calls().open(held.path(), held.inode(), held.handle(), held::fresh, wanted);
    reader =
        Optional.of(
            ContentReader.of(context, held.path(), reply, wanted.from(), /* leased= */ false));
    return reader.get();
  }

  public synchronized void write(long position, byte[] bytes, int offset, int length)
      throws SkerryException {
    if (append) {
      writer.write(bytes, offset, length);
    } else {
      long version = writer.status().version();
      writer.write(position, bytes, offset, length);
      if (writer.status().version() != version) {
        forgetReader(); // the write triggered a commit
      }
    }
  }

  /// Returns the size including uncommitted writes. In append mode this commits first.
  public synchronized long size() throws SkerryException {
    writer.usable();
    if (outdated) {
      writer.seen(context.calls().stat(byNumber()));
      outdated = false;
    }
    if (!append) {
      return writer.size();
    }
    sync();
    return writer.status().size();
  }

  public synchronized void truncate(long size) throws SkerryException {
    forgetReader();
    writer.truncate(size);
  }

  /// Truncates only if the file, including other clients' commits, is longer than `size`.
  public synchronized void cut(long size) throws SkerryException {
    look();
    if (size < size()) {
      truncate(size);
    }
  }

  public synchronized void sync() throws SkerryException {
    sync(CommitAttributes.NONE);
  }

  /// Commits pending writes, if any, together with these attributes.
  public synchronized void sync(CommitAttributes given) throws SkerryException {
    if (writer.dirty()) {
      forgetReader();
    }
    writer.sync(given);
  }

  /// Makes other clients' commits visible to subsequent calls.
  public synchronized void look() {
    outdated = true;
    forgetReader();
  }

  /// Detaches the current reader. Reads in progress finish on their version.
  private void forgetReader() {
    reader.ifPresent(former::add);
    reader = Optional.empty();
    for (Iterator<ContentReader> all = former.iterator(); all.hasNext(); ) {
      ContentReader old = all.next();
      if (!reads.containsKey(old) && !old.streams()) {
        old.close();
        all.remove();
      }
    }
  }

  /// Returns a path that survives renames and unlinks while the file is open.
  public RemotePath byNumber() {
    return writer.hold().byNumber();
  }

  /// Returns the attributes as of the last commit.
  public FileStatus status() {
    return writer.status();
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
    former.forEach(ContentReader::close);
    former.clear();
  }
}
