package io.skerry.transfer.local;

import io.skerry.client.EntryAttributes;
import io.skerry.disk.Descriptor;
import io.skerry.disk.PortableFiles;
import io.skerry.disk.Stat;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Location;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.PendingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A local file that is written under a temporary name beside its target. The name of a resumable
/// file records a length and a checksum, which reveal damage such as that of a power failure.
final class PartialFile implements PendingFile {
  private static final long CHECKPOINT_BYTES = 8 << 20;

  /// The attempts of this process. Probing their locks would release them.
  private static final Set<String> OPEN = ConcurrentHashMap.newKeySet();

  private final LocalStore store;
  private final Path target;
  private final Optional<FileId> parent;
  private final Descriptor directory;
  private final FileChannel channel;
  private PartialName name;
  private long position;
  private boolean finished;
  private final Optional<PrefixChecksum> checksum;

  /// @param directory that of the target; closed together with this file
  PartialFile(
      LocalStore store, Location target, Descriptor directory, PartialName name, boolean resumable)
      throws IOException {
    this.store = store;
    this.target = store.path(target.path());
    this.parent = Directories.parentOf(target);
    this.directory = directory;
    this.name = name;
    checksum = resumable ? Optional.of(verifiedPrefix()) : Optional.empty();
    position = checksum.map(PrefixChecksum::length).orElse(0L);
    OpenOption creation =
        name.length() == 0 ? StandardOpenOption.CREATE_NEW : LinkOption.NOFOLLOW_LINKS;
    channel =
        FileChannel.open(
            path(),
            Set.of(creation, StandardOpenOption.WRITE),
            PortableFiles.creationMode(this.target, 0600));
    try {
      channel.truncate(position);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    OPEN.add(name.attempt());
    try {
      channel.tryLock();
    } catch (IOException | OverlappingFileLockException e) {
      // Without the lock, a concurrent transfer to the same target can make this one fail.
    }
  }

  static boolean isOpen(Path file) {
    return PartialName.parse(file).filter(name -> OPEN.contains(name.attempt())).isPresent();
  }

  private Path path() {
    return directory.location().resolve(name.text());
  }

  private PrefixChecksum verifiedPrefix() throws IOException {
    if (name.length() > 0) {
      PrefixChecksum found = PrefixChecksum.of(LocalEntry.of(store.disk(), path()), name.length());
      if (found.value().equals(name.checksum())) {
        return found;
      }
    }
    return new PrefixChecksum();
  }

  @Override
  public synchronized long position() {
    return position;
  }

  @Override
  public synchronized void write(byte[] buffer, int length) throws IOException {
    try {
      ByteBuffer data = ByteBuffer.wrap(buffer, 0, length);
      while (data.hasRemaining()) {
        position += channel.write(data, position);
      }
      checksum.ifPresent(sum -> sum.update(buffer, length));
      if (checksum.isPresent() && Math.abs(position - name.length()) >= CHECKPOINT_BYTES) {
        checkpoint(checksum.get());
      }
    } catch (IOException e) {
      throw LocalStore.withPath(target.toString(), e);
    }
  }

  private void checkpoint(PrefixChecksum written) throws IOException {
    PartialName next = name.withCheckpoint(written.length(), written.value());
    directory.rename(name.text(), directory, next.text());
    name = next;
  }

  @Override
  public synchronized void skip(long length) {
    position += length;
    checksum.ifPresent(sum -> sum.skip(length));
  }

  @Override
  public void appendClone(Entry source) throws IOException {
    throw new FileSystemException(target.toString(), null, "cannot clone to a local file");
  }

  @Override
  public synchronized Entry publish(EntryAttributes attributes, boolean replace, Losses losses)
      throws IOException {
    try {

      if (channel.size() < position) {
        // A channel cannot extend a file, so write beyond the final hole and cut that off.
        channel.write(ByteBuffer.allocate(1), position + (1 << 16));
        channel.truncate(position);
      }
      // A network file system reports write errors only now.
      channel.close();
      Stat status =
          new LocalAttributes(store.disk(), directory, name.text(), target.toString(), losses)
              .apply(FileType.REGULAR, attributes);
      store.rename(directory, name.text(), target, replace);
      finish();
      return new LocalEntry(store.disk(), target, status, parent);
    } catch (IOException e) {
      throw LocalStore.withPath(target.toString(), e);
    }
  }

  @Override
  public synchronized void suspend(boolean flush) throws IOException {
    try {
      if (!finished && checksum.isPresent() && position > 0) {
        checkpoint(checksum.get());
        if (store.retain(path())) {
          finish();
        }
      }
    } finally {
      close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (!finished) {
      try {
        Files.deleteIfExists(path());
      } finally {
        finish();
      }
    }
  }

  private void finish() throws IOException {
    finished = true;
    store.forget(this);
    OPEN.remove(name.attempt());
    directory.close();
    channel.close();
  }
}
