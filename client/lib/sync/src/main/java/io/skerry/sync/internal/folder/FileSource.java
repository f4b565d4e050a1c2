package io.skerry.sync.internal.folder;

import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// One version of a local file. Any write after it was opened changes the file's stamp.
final class FileSource implements Source {
  private final Descriptor file;
  private final Entry version;

  private FileSource(Descriptor file, Entry version) {
    this.file = file;
    this.version = version;
  }

  static FileSource open(Descriptor parent, String name, Entry expected) throws IOException {
    Statx status = parent.status(name);
    if (!status.isFile() || !status.toFile().sameVersion(expected)) {
      throw new StaleEntryException(parent.pathOf(name));
    }
    status.awaitStable();
    FileSource source;
    try {
      source = new FileSource(parent.open(name), expected);
    } catch (ErrnoException e) {
      throw e.isMissing() ? new StaleEntryException(parent.pathOf(name)) : e;
    }
    try {
      // A write sets the ctime when it starts. On ext4, Btrfs and tmpfs, this waits for its end.
      Libc.lseek(source.file.number(), 0, Descriptor.SEEK_DATA);
      // A write through a memory mapping sets the ctime only if the page was clean.
      Libc.sync_file_range(source.file.number(), 0, 0, Descriptor.SYNC_FILE_RANGE_WRITE);
      source.verify();
      return source;
    } catch (IOException e) {
      source.close();
      throw e;
    }
  }

  Descriptor file() {
    return file;
  }

  @Override
  public Optional<Layout> layout() {
    return Optional.empty();
  }

  @Override
  public InputStream read(long offset, long length) {
    long end = offset + Math.min(length, version.size() - offset);
    return new InputStream() {
      private long position = offset;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] target, int start, int count) throws IOException {
        if (count == 0) {
          return 0;
        }
        int wanted = (int) Math.max(0, Math.min(count, end - position));
        int done = file.read(position, target, start, wanted);
        position += done;
        return done == 0 ? -1 : done;
      }
    };
  }

  @Override
  public void verify() throws IOException {
    if (!file.status().toFile().sameVersion(version)) {
      throw new StaleEntryException(file.pathOf(""));
    }
  }

  /// Like [#verify], and also hashes the file if the opened version has a digest.
  void verifyDigest() throws IOException {
    if (version.digest() != null && !file.digest().equals(version.digest())) {
      throw new StaleEntryException(file.pathOf(""));
    }
    verify();
  }

  /// Like [#verifyDigest], but accepts a large file by its stamp if that is conclusive.
  void verifyContent() throws IOException {
    if (version.size() > Displacement.MAX_REHASH_BYTES && hasConclusiveStamp()) {
      verify();
    } else {
      verifyDigest();
    }
  }

  /// The inode's number and birth time and the timestamps in nanoseconds make it unique.
  @Override
  public Optional<String> identity() throws IOException {
    return hasConclusiveStamp()
        ? Optional.of(version.id() + "-" + version.stamp() + "-" + version.size())
        : Optional.empty();
  }

  /// Returns whether the content cannot have changed without the stamp.
  private boolean hasConclusiveStamp() throws IOException {
    return file.recordsEveryWrite() && !file.status().isCoarse() && !file.hasWriter();
  }

  @Override
  public void close() {
    file.close();
  }
}
