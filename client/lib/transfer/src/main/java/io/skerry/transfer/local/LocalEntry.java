package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.spi.PosixAcl;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A local file, described by its `struct statx`.
final class LocalEntry implements Entry {
  /// The `S_IFMT` bits of each file type.
  static final Map<FileType, Integer> TYPE_BITS =
      Map.of(
          FileType.FIFO,
          0010000,
          FileType.CHARACTER_DEVICE,
          0020000,
          FileType.DIRECTORY,
          0040000,
          FileType.BLOCK_DEVICE,
          0060000,
          FileType.REGULAR,
          0100000,
          FileType.SYMBOLIC_LINK,
          0120000,
          FileType.SOCKET,
          0140000);

  private static final int STATX_BYTES = 256;
  private static final int STATX_ALL = 0xfff;
  private static final int PATH_MAX = 4096;

  // Field offsets, which are the same on all architectures.
  private static final int NLINK = 16;
  private static final int UID = 20;
  private static final int GID = 24;
  private static final int MODE = 28;
  private static final int INODE = 32;
  private static final int SIZE = 40;
  private static final int BLOCKS = 48;
  private static final int ATIME = 64;
  private static final int BTIME = 80;
  private static final int CTIME = 96;
  private static final int MTIME = 112;
  private static final int RDEV = 128;
  private static final int DEV = 136;

  private final String path;
  private final ByteBuffer statx;
  private final FileType type;

  private LocalEntry(String path, byte[] fields) {
    this.path = path;
    this.statx = ByteBuffer.wrap(fields).order(ByteOrder.nativeOrder());
    this.type = typeOf(statx.getShort(MODE) & 0170000);
  }

  private static FileType typeOf(int bits) {
    for (Map.Entry<FileType, Integer> type : TYPE_BITS.entrySet()) {
      if (type.getValue() == bits) {
        return type.getKey();
      }
    }
    return FileType.SOCKET; // an anonymous inode, such as an eventfd
  }

  static LocalEntry of(String path) throws IOException {
    return find(path, Libc.AT_SYMLINK_NOFOLLOW).orElseThrow(() -> new NoSuchFileException(path));
  }

  static Optional<LocalEntry> find(String path, int flags) throws IOException {
    byte[] fields = new byte[STATX_BYTES];
    int result = Libc.statx(Libc.AT_FDCWD, cString(path), flags, STATX_ALL, fields);
    if (result < 0 && Libc.errno() == Libc.ENOENT) {
      return Optional.empty();
    }
    Libc.check(result, path);
    return Optional.of(new LocalEntry(path, fields));
  }

  LocalEntry renamed(String newPath) {
    return new LocalEntry(newPath, statx.array());
  }

  @Override
  public String path() {
    return path;
  }

  @Override
  public FileType type() {
    return type;
  }

  @Override
  public FileId id() {
    return new FileId(Long.toHexString(statx.getLong(DEV)), statx.getLong(INODE));
  }

  @Override
  public int mode() {
    return statx.getShort(MODE) & 07777;
  }

  @Override
  public int uid() {
    return statx.getInt(UID);
  }

  @Override
  public long size() {
    return statx.getLong(SIZE);
  }

  @Override
  public int links() {
    return statx.getInt(NLINK);
  }

  @Override
  public Instant mtime() {
    return time(MTIME);
  }

  Instant ctime() {
    return time(CTIME);
  }

  @Override
  public long device() {
    return (long) statx.getInt(RDEV) << 32 | statx.getInt(RDEV + 4);
  }

  boolean mayHaveHoles() {
    return statx.getLong(BLOCKS) * 512 < size();
  }

  @Override
  public String version() {
    return permanentId() + '/' + size() + '/' + mtime() + '/' + ctime();
  }

  @Override
  public String permanentId() {
    return statx.getLong(INODE) + "/" + time(BTIME);
  }

  private Instant time(int field) {
    long limit = Instant.MAX.getEpochSecond() / 2;
    long seconds = Math.max(-limit, Math.min(limit, statx.getLong(field)));
    return Instant.ofEpochSecond(seconds, statx.getInt(field + Long.BYTES));
  }

  @Override
  public String linkTarget() throws IOException {
    byte[] text = new byte[PATH_MAX];
    long length = Libc.check(Libc.readlink(cString(path), text, text.length), path);
    return Libc.decode(text, 0, (int) length)
        .orElseThrow(() -> new FileSystemException(path, null, "link target is not valid UTF-8"));
  }

  @Override
  public EntryAttributes attributes(Losses omitted) throws IOException {
    Map<String, byte[]> xattrs = LocalAttributes.readXattrs(path, omitted);
    List<AclEntry> acl = decodeAcl(xattrs.remove(PosixAcl.ACCESS));
    List<AclEntry> defaults = decodeAcl(xattrs.remove(PosixAcl.DEFAULT));
    return new EntryAttributes(
        mode(),
        Optional.of(time(ATIME)),
        Optional.of(mtime()),
        Optional.of(Integer.toUnsignedString(uid())),
        Optional.of(Integer.toUnsignedString(statx.getInt(GID))),
        xattrs,
        acl,
        defaults,
        /* inherit= */ false,
        /* mirrored= */ false);
  }

  private List<AclEntry> decodeAcl(byte @Nullable [] value) throws IOException {
    return value == null
        ? List.of()
        : PosixAcl.decode(value)
            .orElseThrow(() -> new FileSystemException(path, null, "malformed ACL"));
  }

  @Override
  public Content open() throws IOException {
    return new LocalContent(this);
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // closed with the listing
  public Listing list() throws IOException {
    DirectoryStream<Path> stream = Files.newDirectoryStream(Path.of(path));
    Iterator<Path> children = stream.iterator();
    return new Listing() {
      @Override
      public Optional<Child> next() throws IOException {
        try {
          return children.hasNext() ? Optional.of(child(children.next())) : Optional.empty();
        } catch (DirectoryIteratorException e) {
          throw Objects.requireNonNull(e.getCause());
        }
      }

      @Override
      public void close() throws IOException {
        stream.close();
      }
    };
  }

  private Child child(Path file) {
    String name = String.valueOf(file.getFileName());
    return new Child(
        name,
        () -> {
          if (name.indexOf('\uFFFD') >= 0 && !file.resolveSibling(name).equals(file)) {
            throw new FileSystemException(file.toString(), null, "file name is not valid UTF-8");
          }
          return of(file.toString());
        });
  }
}
