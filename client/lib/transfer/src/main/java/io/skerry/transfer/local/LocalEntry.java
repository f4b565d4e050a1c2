package io.skerry.transfer.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.Umask;
import io.skerry.client.config.ProtectedPaths;
import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.FileNames;
import io.skerry.disk.PortableFiles;
import io.skerry.disk.Stat;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.store.Content;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.FileId;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A local file, as it was when it was looked up.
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

  /// Whether each device has modes. Asking the system takes milliseconds.
  private static final Map<Long, Boolean> HAS_MODES = new ConcurrentHashMap<>();

  private final DiskBackend disk;
  private final Path file;
  private final Stat status;
  private final FileType type;
  private final FileId id;

  /// The directory in which the entry was found, if the user has not typed its path.
  private final Optional<FileId> parent;

  LocalEntry(DiskBackend disk, Path file, Stat status, Optional<FileId> parent) {
    this.parent = parent;
    this.disk = disk;
    this.file = file;
    this.status = status;
    this.type = typeOf(status.mode() & Stat.TYPE);
    this.id =
        new FileId(
            Long.toHexString(status.device()), status.isUnix() ? status.inode() : hashOfPath());
  }

  /// Without inodes, the path stands for the file. That of a directory reveals a new junction.
  private long hashOfPath() {
    Path path = isDirectory() ? ProtectedPaths.realPath(file) : file;
    return UUID.nameUUIDFromBytes(LocalStore.textOf(path).getBytes(UTF_8))
        .getLeastSignificantBits();
  }

  private static FileType typeOf(int bits) {
    for (Map.Entry<FileType, Integer> type : TYPE_BITS.entrySet()) {
      if (type.getValue() == bits) {
        return type.getKey();
      }
    }
    return FileType.SOCKET; // an anonymous inode, such as an eventfd
  }

  static LocalEntry of(DiskBackend disk, Path file, Optional<FileId> parent) throws IOException {
    return find(disk, file, parent)
        .orElseThrow(() -> new NoSuchFileException(LocalStore.textOf(file)));
  }

  static LocalEntry of(DiskBackend disk, Path file) throws IOException {
    return of(disk, file, Optional.empty());
  }

  static Optional<LocalEntry> find(DiskBackend disk, Path file, Optional<FileId> parent)
      throws IOException {
    Directories.Call<Stat> lookup =
        (directory, name) -> disk.status(directory.location().resolve(name), /* follow= */ false);
    return parent.isEmpty()
        ? find(disk, file, /* follow= */ false)
        : Optional.of(Directories.at(disk, file, parent, lookup))
            .filter(Stat::exists)
            .map(status -> new LocalEntry(disk, file, status, parent));
  }

  static Optional<LocalEntry> find(DiskBackend disk, Path file, boolean follow) throws IOException {
    return Optional.of(disk.status(file, follow))
        .filter(Stat::exists)
        .map(status -> new LocalEntry(disk, file, status, Optional.empty()));
  }

  /// Returns the current state of the entry at this path.
  LocalEntry reread() throws IOException {
    return of(disk, file, parent);
  }

  /// Runs an operation on this name in the directory in which it was found.
  <T> T access(Directories.Call<T> call) throws IOException {
    return Directories.at(disk, file, parent, call);
  }

  Stat status() {
    return status;
  }

  @Override
  public String path() {
    return LocalStore.textOf(file);
  }

  @Override
  public FileType type() {
    return type;
  }

  @Override
  public FileId id() {
    return id;
  }

  @Override
  public int mode() {
    return status.mode() & (hasMode() ? 07777 : Stat.usualMode(isDirectory()));
  }

  @Override
  public boolean hasMode() {
    return status.isUnix()
        && HAS_MODES.computeIfAbsent(
            status.device(),
            device -> PortableFiles.hasModes(isDirectory() ? file : file.resolveSibling(".")));
  }

  @Override
  public int uid() {
    return status.uid();
  }

  @Override
  public long size() {
    return status.size();
  }

  @Override
  public int links() {
    return status.links();
  }

  @Override
  public Instant mtime() {
    return status.mtime();
  }

  @Override
  public long device() {
    return status.special();
  }

  @Override
  public String version() {
    return permanentId() + '/' + size() + '/' + mtime() + '/' + status.ctime();
  }

  @Override
  public String permanentId() {
    // Where Java has no creation time, it reports the mtime.
    boolean known = status.origin() != Stat.Origin.UNIX;
    return id().inode() + "/" + (known ? status.btime() : "");
  }

  @Override
  public String linkTarget() throws IOException {
    return FileNames.decode(access(Descriptor::readLink))
        .orElseThrow(() -> new FileSystemException(path(), null, "link target is not valid UTF-8"));
  }

  @Override
  public EntryAttributes attributes(Losses omitted) throws IOException {
    if (isDevice() && disk == DiskBackend.PORTABLE) {
      throw new FileSystemException(path(), null, "copying a device requires Linux");
    }
    if (isSpecial() && !status.isUnix()) {
      throw new FileSystemException(path(), null, "cannot copy a junction or other reparse point");
    }
    Map<String, byte[]> xattrs = access((directory, name) -> readXattrs(directory, name, omitted));
    List<AclEntry> acl = decodeAcl(xattrs.remove(PosixAcl.ACCESS));
    List<AclEntry> defaults = decodeAcl(xattrs.remove(PosixAcl.DEFAULT));
    var attributes =
        new EntryAttributes(
            mode(),
            Optional.of(status.atime()),
            Optional.of(mtime()),
            Optional.of(Integer.toUnsignedString(uid())),
            Optional.of(Integer.toUnsignedString(status.gid())),
            xattrs,
            acl,
            defaults,
            /* inherit= */ false,
            /* mirrored= */ false);
    return attributes.withFromUmask(
        attributes.isOwnerOnly() && Umask.isOwnerOnly(Umask.ofProcess(), isDirectory()));
  }

  /// Returns a mutable map of the user xattrs and the encoded ACLs.
  private Map<String, byte[]> readXattrs(Descriptor directory, String name, Losses omitted)
      throws IOException {
    Map<String, byte[]> xattrs = new TreeMap<>();
    for (byte[] raw : directory.xattrKeys(name)) {
      String key = FileNames.decode(raw).orElse("whose name is not UTF-8");
      if (key.startsWith("user.") || key.equals(PosixAcl.ACCESS) || key.equals(PosixAcl.DEFAULT)) {
        directory.xattr(name, raw).ifPresent(value -> xattrs.put(key, value));
      } else if (!key.equals("security.selinux")) { // assigned by each machine's own policy
        omitted.report(file + ": extended attribute " + key + " is not copied");
      }
    }
    return xattrs;
  }

  private List<AclEntry> decodeAcl(byte @Nullable [] value) throws IOException {
    return value == null
        ? List.of()
        : PosixAcl.decode(value)
            .orElseThrow(() -> new FileSystemException(path(), null, "malformed ACL"));
  }

  @Override
  public Content open() throws IOException {
    return access((directory, name) -> new LocalContent(this, directory, name));
  }

  @Override
  @SuppressWarnings("StreamResourceLeak") // closed with the listing
  public Listing list() throws IOException {
    DirectoryStream<Path> stream;
    try (Descriptor directory = Directories.open(disk, file, id)) {
      stream =
          Files.newDirectoryStream(
              directory.location(),
              it -> !disk.ignoredNames().contains(String.valueOf(it.getFileName())));
    } catch (FileSystemException e) {
      throw LocalStore.withPath(path(), e);
    }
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

  private Child child(Path listed) {
    Path entry = file.resolve(listed.getFileName());
    String name = String.valueOf(entry.getFileName());
    return new Child(
        FileNames.isComposed(name) ? name : composed(entry, name),
        () -> {
          if (!PortableFiles.isDecodable(entry)) {
            throw new FileSystemException(entry.toString(), null, "file name is not valid UTF-8");
          }
          return of(
              disk,
              LocalStore.parse(file.getFileSystem(), LocalStore.textOf(entry)),
              Optional.of(id));
        });
  }

  /// Returns the composed form of a name if that leads to the same entry, as on macOS.
  private String composed(Path entry, String name) {
    String composed = Normalizer.normalize(name, Normalizer.Form.NFC);
    try {
      LocalEntry other = of(disk, entry.resolveSibling(composed));
      return other.id().equals(of(disk, entry).id()) ? composed : name;
    } catch (IOException | InvalidPathException e) {
      return name;
    }
  }
}
