package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Reads a local file and locates its holes.
final class LocalContent implements Content {
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;

  private final LocalEntry entry;
  private final FileChannel channel;

  /// A second descriptor, because a channel cannot seek to holes; negative if there are none.
  private int descriptor;

  /// @param path leads to the entry during this call
  LocalContent(LocalEntry entry, Path path) throws IOException {
    this.entry = entry;
    channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    descriptor =
        entry.status().mayHaveHoles()
            ? Libc.open(
                cString(path.toString()), Libc.O_NONBLOCK | Libc.O_CLOEXEC | Libc.O_NOFOLLOW)
            : -1;
  }

  @Override
  public Entry entry() {
    return entry;
  }

  @Override
  public long nextData(long from) {
    return seek(from, SEEK_DATA, from);
  }

  @Override
  public long nextHole(long from) {
    return seek(from, SEEK_HOLE, entry.size());
  }

  private long seek(long from, int whence, long withoutHoles) {
    if (descriptor < 0) {
      return withoutHoles;
    }
    long offset = Libc.lseek(descriptor, from, whence);
    if (offset < 0) {
      return Libc.errno() == Libc.ENXIO ? entry.size() : withoutHoles;
    }
    return Math.min(offset, entry.size());
  }

  @Override
  public int read(long position, byte[] buffer, int length) throws IOException {
    ByteBuffer target = ByteBuffer.wrap(buffer, 0, length);
    try {
      int count = 0;
      while (count >= 0 && target.hasRemaining()) {
        count = channel.read(target, position + target.position());
      }
    } catch (IOException e) {
      throw LocalStore.withPath(entry.path(), e);
    }
    return target.position();
  }

  @Override
  public void verifyUnchanged() throws IOException {
    LocalEntry now = entry.reread();
    if (now.id().inode() != entry.id().inode()
        || now.size() != entry.size()
        || !now.mtime().equals(entry.mtime())
        || (!now.status().ctime().equals(entry.status().ctime()) && now.links() == entry.links())) {
      throw new FileSystemException(entry.path(), null, "changed while it was read; not copied");
    }
  }

  @Override
  public void close() throws IOException {
    if (descriptor >= 0) {
      Libc.close(descriptor);
      descriptor = -1;
    }
    channel.close();
  }
}
