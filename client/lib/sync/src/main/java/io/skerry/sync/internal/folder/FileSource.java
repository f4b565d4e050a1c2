package io.skerry.sync.internal.folder;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskException;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Optional;

/// One version of a local file. Any write after it was opened changes the file's stamp.
final class FileSource implements Source {
  private final Descriptor file;
  private final Entry version;

  private FileSource(Descriptor file, Entry version) {
    this.file = file;
    this.version = version;
  }

  /// Returns the content digest of a file.
  static Digest digest(Descriptor file) throws IOException {
    Chunker chunker = new Chunker();
    long size = file.size();
    for (long at = 0; at < size; at += Descriptor.BUFFER_BYTES) {
      if (at > 0 && Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      chunker.write(file.read(at, (int) Math.min(Descriptor.BUFFER_BYTES, size - at)));
    }
    return chunker.finish().fingerprint();
  }

  private static boolean isVersion(Stat status, Entry expected) {
    return status.isFile()
        && Entry.file(status.id(), status.stamp(), status.size(), Attributes.NONE)
            .sameVersion(expected);
  }

  static FileSource open(Descriptor parent, String name, Entry expected) throws IOException {
    Stat status = parent.status(name);
    if (!isVersion(status, expected)) {
      throw new StaleEntryException(parent.pathOf(name));
    }
    status.awaitStable();
    FileSource source;
    try {
      source = new FileSource(parent.open(name), expected);
    } catch (DiskException e) {
      throw e.isMissing() ? new StaleEntryException(parent.pathOf(name)) : e;
    }
    try {
      source.file.settleWrites();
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
    if (!isVersion(file.status(), version)) {
      throw new StaleEntryException(file.pathOf(""));
    }
  }

  /// Like [#verify], and also hashes the file if the opened version has a digest.
  void verifyDigest() throws IOException {
    if (version.digest() != null && !digest(file).equals(version.digest())) {
      throw new StaleEntryException(file.pathOf(""));
    }
    verify();
  }

  /// Like [#verifyDigest], but accepts a large file by its stamp if that is conclusive.
  void verifyContent() throws IOException {
    if (version.size() > Displacement.MAX_REHASH_BYTES && file.hasConclusiveStamp()) {
      verify();
    } else {
      verifyDigest();
    }
  }

  /// The inode's number and birth time and the timestamps in nanoseconds make it unique.
  @Override
  public Optional<String> identity() throws IOException {
    return file.hasConclusiveStamp()
        ? Optional.of(version.id() + "-" + version.stamp() + "-" + version.size())
        : Optional.empty();
  }

  @Override
  public void close() {
    file.close();
  }
}
