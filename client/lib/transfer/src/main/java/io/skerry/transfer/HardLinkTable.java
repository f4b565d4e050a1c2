package io.skerry.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.FileId;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers the first copy of each file that has several names. Paths are kept in a temporary
/// file, so a million such files need less than 100 MB of heap. Thread-safe.
public final class HardLinkTable implements Closeable {
  private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private final Map<FileId, Long> offsets = new HashMap<>();
  private final Map<FileId, List<Runnable>> inProgress = new HashMap<>();
  private @Nullable FileChannel paths;

  /// What to do with one name of a file.
  enum Role {
    /// Copy the file, then call [HardLinkTable#release].
    COPY,
    /// Nothing yet; another name is being copied.
    WAIT,
    /// Link to [HardLinkTable#firstCopy].
    LINK
  }

  /// @param retry returned by [#release] if the role is WAIT
  synchronized Role claim(FileId source, Runnable retry) {
    if (offsets.containsKey(source)) {
      return Role.LINK;
    }
    List<Runnable> waiting = inProgress.putIfAbsent(source, new ArrayList<>());
    if (waiting == null) {
      return Role.COPY;
    }
    waiting.add(retry);
    return Role.WAIT;
  }

  /// Ends an attempt to copy a file, successful or not, and returns the tasks that waited for it.
  synchronized List<Runnable> release(FileId source) {
    return Objects.requireNonNull(inProgress.remove(source));
  }

  public synchronized boolean hasCopy(FileId source) {
    return offsets.containsKey(source);
  }

  public synchronized void recordCopy(FileId source, String path, long inode) throws IOException {
    if (paths == null) {
      paths =
          FileChannel.open(
              Files.createTempFile("skerry-links", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    byte[] text = path.getBytes(UTF_8);
    ByteBuffer row =
        ByteBuffer.allocate(HEADER_BYTES + text.length)
            .putLong(inode)
            .putInt(text.length)
            .put(text);
    long offset = paths.size();
    Channels.newOutputStream(paths.position(offset)).write(row.array());
    offsets.put(new FileId(source.volume().intern(), source.inode()), offset);
  }

  public synchronized Creation.HardLink firstCopy(FileId source) throws IOException {
    long offset = Objects.requireNonNull(offsets.get(source));
    InputStream in = Channels.newInputStream(Objects.requireNonNull(paths).position(offset));
    ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
    long inode = header.getLong();
    return new Creation.HardLink(new String(in.readNBytes(header.getInt()), UTF_8), inode);
  }

  @Override
  public synchronized void close() throws IOException {
    if (paths != null) {
      paths.close();
    }
  }
}
