package io.skerry.testkit.contract;

import io.skerry.testkit.contract.AdapterException.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Adapts any `java.nio.file` provider to the contract suite.
///
/// @param acls ACL access for the same root, separate because not every provider has an ACL view
record PathAdapter(Path root, AclAdapter acls)
    implements FileSystemAdapter, LinkAdapter, AttributeAdapter {
  private static final CopyOption[] REPLACING = {StandardCopyOption.REPLACE_EXISTING};
  private static final CopyOption[] PLAIN = {};

  /// Message substrings that identify errors without a dedicated exception class.
  private static final Map<String, Reason> REASONS_BY_MESSAGE =
      Map.ofEntries(
          Map.entry("Not a directory", Reason.NOT_A_DIRECTORY),
          Map.entry("Is a directory", Reason.IS_A_DIRECTORY),
          Map.entry("symbolic links", Reason.LINK_LOOP),
          Map.entry("File name too long", Reason.NAME_TOO_LONG),
          Map.entry("Invalid argument", Reason.INVALID),
          Map.entry("Operation not permitted", Reason.NOT_PERMITTED),
          Map.entry("Permission denied", Reason.DENIED),
          Map.entry("No data available", Reason.NO_DATA),
          Map.entry("Disk quota exceeded", Reason.OVER_QUOTA),
          Map.entry(" is limited to ", Reason.OVER_QUOTA),
          Map.entry("No such file", Reason.MISSING),
          Map.entry("cross-device", Reason.OTHER_NAMESPACE),
          Map.entry("in different namespaces", Reason.OTHER_NAMESPACE));

  PathAdapter(Path root) {
    this(root, new NioAclAdapter(root));
  }

  private Path resolve(String path) throws AdapterException {
    try {
      return path.isEmpty() ? root : root.resolve(path);
    } catch (InvalidPathException e) {
      throw new AdapterException(Reason.INVALID, e);
    }
  }

  interface Call<T> {
    T run() throws IOException;
  }

  static <T> T call(Call<T> call) throws AdapterException {
    try {
      return call.run();
    } catch (AdapterException e) {
      throw e;
    } catch (IOException e) {
      throw new AdapterException(reasonOf(e), e);
    }
  }

  interface Action {
    void run() throws IOException;
  }

  static void execute(Action action) throws AdapterException {
    boolean _ =
        call(() -> {
          action.run();
          return true;
        });
  }

  private static Reason reasonOf(IOException failure) {
    return switch (failure) {
      case NoSuchFileException e -> Reason.MISSING;
      case FileAlreadyExistsException e -> Reason.EXISTS;
      case DirectoryNotEmptyException e -> Reason.NOT_EMPTY;
      case NotDirectoryException e -> Reason.NOT_A_DIRECTORY;
      case AccessDeniedException e -> Reason.DENIED;
      case NotLinkException e -> Reason.NOT_A_LINK;
      case AtomicMoveNotSupportedException e -> Reason.OTHER_NAMESPACE;
      default -> {
        String message = String.valueOf(failure.getMessage());
        yield REASONS_BY_MESSAGE.entrySet().stream()
            .filter(entry -> message.contains(entry.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(Reason.OTHER);
      }
    };
  }

  @Override
  public OpenFile open(String path, Mode mode) throws AdapterException {
    Path file = resolve(path);
    return new Channel(call(() -> FileChannel.open(file, options(mode))));
  }

  private static Set<? extends OpenOption> options(Mode mode) {
    StandardOpenOption read = StandardOpenOption.READ;
    StandardOpenOption write = StandardOpenOption.WRITE;
    StandardOpenOption create = StandardOpenOption.CREATE;
    return switch (mode) {
      case READ -> Set.of(read);
      case UPDATE -> Set.of(read, write);
      case CREATE -> Set.of(read, write, create);
      case CREATE_NEW -> Set.of(read, write, StandardOpenOption.CREATE_NEW);
      case REPLACE -> Set.of(read, write, create, StandardOpenOption.TRUNCATE_EXISTING);
      case APPEND -> Set.of(create, StandardOpenOption.APPEND);
    };
  }

  private record Channel(FileChannel channel) implements OpenFile {
    @Override
    public byte[] read(long position, int length) throws AdapterException {
      ByteBuffer buffer = ByteBuffer.allocate(length);
      return call(() -> {
        while (buffer.hasRemaining()) {
          if (channel.read(buffer, position + buffer.position()) < 0) {
            break;
          }
        }
        return Arrays.copyOf(buffer.array(), buffer.position());
      });
    }

    @Override
    public void write(long position, byte[] bytes) throws AdapterException {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      execute(() -> {
        while (buffer.hasRemaining()) {
          channel.write(buffer, position + buffer.position());
        }
      });
    }

    @Override
    public long size() throws AdapterException {
      return call(channel::size);
    }

    @Override
    public void truncate(long size) throws AdapterException {
      execute(() -> channel.truncate(size));
    }

    @Override
    public void sync() throws AdapterException {
      execute(() -> channel.force(true));
    }

    @Override
    public Optional<Lock> tryLock(long position, long length, boolean shared)
        throws AdapterException {
      return call(() -> Optional.ofNullable(channel.tryLock(position, length, shared)))
          .map(Channel::wrap);
    }

    @Override
    public Lock lock() throws AdapterException {
      return wrap(call(channel::lock));
    }

    private static Lock wrap(FileLock lock) {
      return () -> execute(lock::release);
    }

    @Override
    public void close() throws AdapterException {
      execute(channel::close);
    }
  }

  @Override
  public void makeDirectory(String path) throws AdapterException {
    execute(() -> Files.createDirectory(resolve(path)));
  }

  @Override
  public List<String> list(String path) throws AdapterException {
    return call(() -> {
      List<String> names = new ArrayList<>();
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(resolve(path))) {
        entries.forEach(entry -> names.add(String.valueOf(entry.getFileName())));
      }
      return names;
    });
  }

  @Override
  public void delete(String path) throws AdapterException {
    execute(() -> Files.delete(resolve(path)));
  }

  @Override
  public void rename(String source, String target, boolean replace) throws AdapterException {
    execute(() -> Files.move(resolve(source), resolve(target), replace ? REPLACING : PLAIN));
  }

  @Override
  public void renameAtomically(String source, String target) throws AdapterException {
    execute(() -> Files.move(resolve(source), resolve(target), StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void copy(String source, String target, boolean replace) throws AdapterException {
    execute(() -> Files.copy(resolve(source), resolve(target), replace ? REPLACING : PLAIN));
  }

  @Override
  public LinkAdapter links() {
    return this;
  }

  @Override
  public AttributeAdapter attributes() {
    return this;
  }

  @Override
  public void createSymbolic(String link, String target) throws AdapterException {
    Path to = root.getFileSystem().getPath(target);
    execute(() -> Files.createSymbolicLink(resolve(link), to));
  }

  @Override
  public String target(String link) throws AdapterException {
    return call(() -> Files.readSymbolicLink(resolve(link)).toString());
  }

  @Override
  public void createHard(String link, String existing) throws AdapterException {
    execute(() -> Files.createLink(resolve(link), resolve(existing)));
  }

  @Override
  public Status status(String path, boolean follow) throws AdapterException {
    LinkOption[] options =
        follow ? new LinkOption[0] : new LinkOption[] {LinkOption.NOFOLLOW_LINKS};
    return call(() -> {
      BasicFileAttributes basic =
          Files.readAttributes(resolve(path), BasicFileAttributes.class, options);
      Map<String, Object> unix = Files.readAttributes(resolve(path), "unix:mode,nlink", options);
      return new Status(
          kind(basic),
          basic.size(),
          intAttribute(unix, "mode") & 0777,
          intAttribute(unix, "nlink"),
          basic.lastModifiedTime().toInstant());
    });
  }

  private static int intAttribute(Map<String, Object> values, String name) {
    return (Integer) Objects.requireNonNull(values.get(name), name);
  }

  private static Kind kind(BasicFileAttributes basic) {
    if (basic.isRegularFile()) {
      return Kind.FILE;
    }
    if (basic.isDirectory()) {
      return Kind.DIRECTORY;
    }
    return basic.isSymbolicLink() ? Kind.LINK : Kind.OTHER;
  }

  @Override
  public void setMode(String path, int mode) throws AdapterException {
    execute(() -> Files.setAttribute(resolve(path), "unix:mode", mode));
  }

  @Override
  public String owner(String path) throws AdapterException {
    return call(() -> Files.getOwner(resolve(path)).getName());
  }

  @Override
  public void setOwner(String path, String owner) throws AdapterException {
    UserPrincipalLookupService users = root.getFileSystem().getUserPrincipalLookupService();
    execute(() -> Files.setOwner(resolve(path), users.lookupPrincipalByName(owner)));
  }

  @Override
  public void setModified(String path, Instant time) throws AdapterException {
    execute(() -> Files.setLastModifiedTime(resolve(path), FileTime.from(time)));
  }

  private UserDefinedFileAttributeView view(String path) throws AdapterException {
    return Files.getFileAttributeView(resolve(path), UserDefinedFileAttributeView.class);
  }

  @Override
  public List<String> names(String path) throws AdapterException {
    return call(() -> view(path).list());
  }

  @Override
  public byte[] get(String path, String name) throws AdapterException {
    return call(() -> {
      ByteBuffer buffer = ByteBuffer.allocate(view(path).size(name));
      view(path).read(name, buffer);
      return buffer.array();
    });
  }

  @Override
  public void set(String path, String name, byte[] value) throws AdapterException {
    execute(() -> view(path).write(name, ByteBuffer.wrap(value)));
  }

  @Override
  public void remove(String path, String name) throws AdapterException {
    execute(() -> view(path).delete(name));
  }
}
