package io.skerry.transfer.local;

import io.skerry.disk.Descriptor;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/// Reads a local file and locates its holes.
final class LocalContent implements Content {

  private final LocalEntry entry;
  private final FileChannel channel;

  /// Present if there may be holes, to which a channel cannot seek.
  private final Optional<Descriptor> sparse;

  LocalContent(LocalEntry entry, Descriptor directory, String name) throws IOException {
    this.entry = entry;
    channel =
        FileChannel.open(
            directory.location().resolve(name), StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    sparse = entry.status().mayHaveHoles() ? tryOpen(directory, name) : Optional.empty();
  }

  private static Optional<Descriptor> tryOpen(Descriptor directory, String name) {
    try {
      return Optional.of(directory.open(name));
    } catch (IOException e) {
      return Optional.empty(); // The holes are read as zeros.
    }
  }

  @Override
  public Entry entry() {
    return entry;
  }

  @Override
  public long nextData(long from) {
    return sparse.map(file -> Math.min(file.nextData(from), entry.size())).orElse(from);
  }

  @Override
  public long nextHole(long from) {
    return sparse.map(file -> Math.min(file.nextHole(from), entry.size())).orElse(entry.size());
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
    sparse.ifPresent(Descriptor::close);
    channel.close();
  }
}
