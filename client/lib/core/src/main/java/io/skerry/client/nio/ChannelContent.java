package io.skerry.client.nio;

import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.FileStatus;
import io.skerry.client.LockSpec;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;

/// The open file behind a channel: a read-only file, a writable file or a directory.
sealed interface ChannelContent
    permits ChannelContent.Directory, ChannelContent.Writable, ReadOnlyContent {
  int read(long position, byte[] bytes, int offset, int length) throws IOException;

  /// Opens a stream with read-ahead, starting at `position`.
  InputStream stream(long position) throws IOException;

  long size() throws IOException;

  void write(long position, byte[] bytes, int offset, int length) throws IOException;

  /// Shrinks the file to `size`; never extends it.
  void truncate(long size) throws IOException;

  void sync() throws IOException;

  void close() throws IOException;

  /// Acquires a lock, or returns empty if a conflicting lock is held.
  Optional<FileLock> tryLock(LockSpec spec) throws IOException;

  /// Like {@link #tryLock}, but waits up to `timeout`.
  Optional<FileLock> lock(LockSpec spec, Duration timeout) throws IOException, InterruptedException;

  /// Returns a key that is equal for all opens of the same file.
  String lockKey();

  /// Returns whether `file` describes this open file.
  boolean isSameFile(FileStatus file);

  static String withoutHandle(String inodePath) {
    int colon = inodePath.indexOf(':');
    return colon < 0 ? inodePath : inodePath.substring(0, colon);
  }

  /// A directory opened in order to fsync it. Syncing is a no-op because directory changes are
  /// already durable.
  record Directory(SkerryPath path) implements ChannelContent {
    private IOException directoryError() {
      return NioExceptions.of(ErrorCode.IS_A_DIRECTORY, path);
    }

    @Override
    public int read(long position, byte[] bytes, int offset, int length) throws IOException {
      throw directoryError();
    }

    @Override
    public InputStream stream(long position) throws IOException {
      throw directoryError();
    }

    /// Returns the size typical of local file systems. With 0, a read would report end of file
    /// instead of failing.
    @Override
    public long size() {
      return 4096;
    }

    @Override
    public void write(long position, byte[] bytes, int offset, int length) throws IOException {
      throw directoryError();
    }

    @Override
    public void truncate(long size) throws IOException {
      throw directoryError();
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}

    @Override
    public Optional<FileLock> tryLock(LockSpec spec) throws IOException {
      throw directoryError();
    }

    @Override
    public Optional<FileLock> lock(LockSpec spec, Duration timeout) throws IOException {
      throw directoryError();
    }

    @Override
    public boolean isSameFile(FileStatus file) {
      return file.isDirectory();
    }

    @Override
    public String lockKey() {
      return path.toString();
    }
  }

  /// A file opened for writing.
  record Writable(FileEditor editor) implements ChannelContent {
    @Override
    public int read(long position, byte[] bytes, int offset, int length) throws IOException {
      return editor.read(position, bytes, offset, length);
    }

    @Override
    public InputStream stream(long position) throws IOException {
      return editor.stream(position);
    }

    @Override
    public long size() throws IOException {
      return editor.size();
    }

    @Override
    public void write(long position, byte[] bytes, int offset, int length) throws IOException {
      editor.write(position, bytes, offset, length);
    }

    @Override
    public void truncate(long size) throws IOException {
      editor.shrink(size);
    }

    @Override
    public void sync() throws IOException {
      editor.sync();
    }

    @Override
    public void close() throws IOException {
      editor.close();
    }

    @Override
    public Optional<FileLock> tryLock(LockSpec spec) throws IOException {
      return editor.tryLock(spec);
    }

    @Override
    public Optional<FileLock> lock(LockSpec spec, Duration timeout)
        throws IOException, InterruptedException {
      return editor.lock(spec, timeout);
    }

    @Override
    public boolean isSameFile(FileStatus file) {
      return file.inode() == editor.status().inode();
    }

    @Override
    public String lockKey() {
      return withoutHandle(editor.inodePath());
    }
  }
}
