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

/// One file open for reading and writing. What it has written it commits before it reads those
/// bytes, so that it sees them; between its commits it reads one version.
public final class ContentEditor {
  private final DataContext context;
  private final ContentWriter writer;
  private final boolean append;
  private Optional<ContentReader> reader = Optional.empty();

  /// How many reads are under way.
  private final Map<ContentReader, Integer> reads = new ConcurrentHashMap<>();

  /// Readers of earlier versions that were still in use; a stream may never be closed.
  private final Set<ContentReader> former = Collections.newSetFromMap(new WeakHashMap<>());

  /// Whether the size has to be asked for before it is told.
  private boolean outdated;

  private ContentEditor(DataContext context, ContentWriter writer, boolean append) {
    this.context = context;
    this.writer = writer;
    this.append = append;
  }

  public static ContentEditor open(DataContext context, RemotePath path, CreateOptions options)
      throws SkerryException {
    if (options.existing() == CreateOptions.Existing.REFUSED_AT_COMMIT) {
      throw new IllegalArgumentException("a file that appears at its commit cannot be edited");
    }
    boolean append = options.existing() == CreateOptions.Existing.EXTENDED;
    return new ContentEditor(context, ContentWriter.openShared(context, path, options), append);
  }

  /// Not synchronized while bytes are fetched: readers do not wait for each other.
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

  /// For when a version can be had no more. Others may commit faster than two calls follow each
  /// other, so each page of extents comes with an open of its own.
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

  /// Reads on from there in the content as it is now.
  public InputStream stream(long from) throws SkerryException {
    return new EditorStream(this, from);
  }

  synchronized ReadCursor cursor(long from) throws SkerryException {
    return reader().stream(from);
  }

  /// Content in which this stretch is as it would be with everything that was written.
  private ContentReader readerOf(long position, int length) throws SkerryException {
    writer.usable();
    boolean within = !append && position <= writer.status().size() - length;
    if (within && !writer.changes(position, position + length)) {
      ContentReader committed = committed();
      if (position <= committed.status().size() - length) { // others may have cut it
        return committed;
      }
    }
    return reader();
  }

  /// The content as it is with everything that was written.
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
            ContentReader.of(context, held.path(), reply, wanted.from(), /* held= */ false));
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
        forgetReader(); // it had to commit
      }
    }
  }

  /// The size with everything that was written; of a file that is appended to, after a commit.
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

  /// The same if the file is longer than that now, whoever has made it so.
  public synchronized void cut(long size) throws SkerryException {
    look();
    if (size < size()) {
      truncate(size);
    }
  }

  public synchronized void sync() throws SkerryException {
    sync(CommitAttributes.NONE);
  }

  /// The same; if something is committed the file gets these attributes with it.
  public synchronized void sync(CommitAttributes given) throws SkerryException {
    if (writer.dirty()) {
      forgetReader();
    }
    writer.sync(given);
  }

  /// What others have committed shows from now on.
  public synchronized void look() {
    outdated = true;
    forgetReader();
  }

  /// Reads that are under way go on with the version they began with.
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

  /// Leads to the file while it is open here, whatever becomes of its names.
  public RemotePath byNumber() {
    return writer.hold().byNumber();
  }

  /// The file as of the last commit.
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
