package io.skerry.testkit.contract;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileAcls;
import io.skerry.client.FileAttributes.SetMode;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.contract.AdapterException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Adapts the client library to the contract suite.
record LibraryAdapter(FileSystem files, String root)
    implements FileSystemAdapter, LinkAdapter, AttributeAdapter, AclAdapter {
  private String resolve(String path) {
    return path.startsWith("/") ? path : root + '/' + path;
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private static <T> T call(Call<T> call) throws AdapterException {
    try {
      return call.run();
    } catch (SkerryException e) {
      throw new AdapterException(reasonOf(e.errorCode()), e);
    } catch (IOException e) {
      throw new AdapterException(Reason.OTHER, e);
    }
  }

  private interface Action {
    void run() throws IOException;
  }

  private static void execute(Action action) throws AdapterException {
    boolean _ =
        call(() -> {
          action.run();
          return true;
        });
  }

  private static Reason reasonOf(ErrorCode code) {
    return switch (code) {
      case NOT_FOUND -> Reason.MISSING;
      case ALREADY_EXISTS -> Reason.EXISTS;
      case NOT_A_DIRECTORY -> Reason.NOT_A_DIRECTORY;
      case IS_A_DIRECTORY -> Reason.IS_A_DIRECTORY;
      case DIRECTORY_NOT_EMPTY -> Reason.NOT_EMPTY;
      case PERMISSION_DENIED -> Reason.DENIED;
      case NOT_PERMITTED -> Reason.NOT_PERMITTED;
      case SYMBOLIC_LINK_LOOP -> Reason.LINK_LOOP;
      case NAME_TOO_LONG -> Reason.NAME_TOO_LONG;
      case INVALID_ARGUMENT -> Reason.INVALID;
      case NO_DATA -> Reason.NO_DATA;
      case QUOTA_EXCEEDED -> Reason.OVER_QUOTA;
      case CROSS_NAMESPACE -> Reason.OTHER_NAMESPACE;
      default -> Reason.OTHER;
    };
  }

  @Override
  public OpenFile open(String path, Mode mode) throws AdapterException {
    CreateOptions defaults = CreateOptions.defaults();
    return switch (mode) {
      case READ -> new ReaderHandle(call(() -> files.open(resolve(path))));
      case UPDATE -> edit(path, defaults.updating().withoutCreating());
      case CREATE -> edit(path, defaults.updating());
      case CREATE_NEW -> edit(path, defaults);
      case REPLACE -> edit(path, defaults.overwriting());
      case APPEND -> edit(path, defaults.appending());
    };
  }

  private OpenFile edit(String path, CreateOptions options) throws AdapterException {
    return new EditorHandle(call(() -> files.edit(resolve(path), options)));
  }

  private record ReaderHandle(FileReader reader) implements OpenFile {
    @Override
    public byte[] read(long position, int length) throws AdapterException {
      byte[] bytes = new byte[length];
      int count = call(() -> reader.read(position, bytes, 0, length));
      return Arrays.copyOf(bytes, Math.max(0, count));
    }

    @Override
    public void write(long position, byte[] bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long size() {
      return reader.size();
    }

    @Override
    public void truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {}

    @Override
    public Optional<Lock> tryLock(long position, long length, boolean shared) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Lock lock() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  private record EditorHandle(FileEditor editor) implements OpenFile {
    @Override
    public byte[] read(long position, int length) throws AdapterException {
      byte[] bytes = new byte[length];
      int count = call(() -> editor.read(position, bytes, 0, length));
      return Arrays.copyOf(bytes, Math.max(0, count));
    }

    @Override
    public void write(long position, byte[] bytes) throws AdapterException {
      execute(() -> editor.write(position, bytes, 0, bytes.length));
    }

    @Override
    public long size() throws AdapterException {
      return call(editor::size);
    }

    @Override
    public void truncate(long size) throws AdapterException {
      execute(() -> editor.truncate(size));
    }

    @Override
    public void sync() throws AdapterException {
      execute(editor::sync);
    }

    @Override
    public Optional<Lock> tryLock(long position, long length, boolean shared)
        throws AdapterException {
      LockSpec spec =
          shared ? LockSpec.shared(position, length) : LockSpec.exclusive(position, length);
      return call(() -> editor.tryLock(spec)).map(EditorHandle::wrap);
    }

    @Override
    public Lock lock() throws AdapterException {
      try {
        return wrap(
            editor
                .lock(LockSpec.exclusive(0, Long.MAX_VALUE), Duration.ofMinutes(1))
                .orElseThrow());
      } catch (SkerryException e) {
        throw new AdapterException(reasonOf(e.errorCode()), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AdapterException(Reason.OTHER, e);
      }
    }

    private static Lock wrap(FileLock lock) {
      return () -> execute(lock::close);
    }

    @Override
    public void close() throws AdapterException {
      execute(editor::close);
    }
  }

  @Override
  public void makeDirectory(String path) throws AdapterException {
    execute(() -> files.createDirectory(resolve(path), 0755));
  }

  @Override
  public List<String> list(String path) throws AdapterException {
    return call(() -> files.list(resolve(path)).toList().stream().map(FileStatus::name).toList());
  }

  @Override
  public void delete(String path) throws AdapterException {
    boolean directory = call(() -> files.stat(resolve(path)).isDirectory());
    execute(() -> {
      if (directory) {
        files.removeDirectory(resolve(path));
      } else {
        files.delete(resolve(path));
      }
    });
  }

  @Override
  public void rename(String source, String target, boolean replace) throws AdapterException {
    execute(() -> files.rename(resolve(source), resolve(target), replace));
  }

  @Override
  public void renameAtomically(String source, String target) throws AdapterException {
    rename(source, target, /* replace= */ true);
  }

  @Override
  public void copy(String source, String target, boolean replace) throws AdapterException {
    FileStatus original = call(() -> files.stat(resolve(source), LinkPolicy.FOLLOW));
    if (replace) {
      delete(target);
    }
    execute(() -> files.cloneFile(resolve(source), resolve(target), original.mode()));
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
  public AclAdapter acls() {
    return this;
  }

  @Override
  public void createSymbolic(String link, String target) throws AdapterException {
    execute(() -> files.createSymbolicLink(resolve(link), target));
  }

  @Override
  public String target(String link) throws AdapterException {
    FileStatus status = call(() -> files.stat(resolve(link)));
    return status
        .linkTarget()
        .orElseThrow(
            () -> new AdapterException(Reason.NOT_A_LINK, new IllegalArgumentException(link)));
  }

  @Override
  public void createHard(String link, String existing) throws AdapterException {
    execute(() -> files.createLink(resolve(link), resolve(existing)));
  }

  @Override
  public Status status(String path, boolean follow) throws AdapterException {
    FileStatus status =
        call(() -> files.stat(resolve(path), follow ? LinkPolicy.FOLLOW : LinkPolicy.NO_FOLLOW));
    Kind kind =
        switch (status.type()) {
          case REGULAR -> Kind.FILE;
          case DIRECTORY -> Kind.DIRECTORY;
          case SYMBOLIC_LINK -> Kind.LINK;
          case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE -> Kind.OTHER;
        };
    return new Status(kind, status.size(), status.mode(), status.links(), status.mtime());
  }

  @Override
  public void setMode(String path, int mode) throws AdapterException {
    execute(() -> files.setMode(resolve(path), mode));
  }

  @Override
  public String owner(String path) throws AdapterException {
    return call(() -> files.stat(resolve(path), LinkPolicy.FOLLOW).owner());
  }

  @Override
  public void setOwner(String path, String owner) throws AdapterException {
    execute(() ->
        files.setOwner(resolve(path), Optional.of(owner), Optional.empty(), LinkPolicy.FOLLOW));
  }

  @Override
  public void setModified(String path, Instant time) throws AdapterException {
    execute(() ->
        files.setTimes(resolve(path), Optional.empty(), Optional.of(time), LinkPolicy.FOLLOW));
  }

  @Override
  public List<String> names(String path) throws AdapterException {
    return call(() -> files.attributes().list(resolve(path))).stream()
        .map(name -> name.substring("user.".length()))
        .toList();
  }

  @Override
  public byte[] get(String path, String name) throws AdapterException {
    return call(() -> files.attributes().get(resolve(path), "user." + name));
  }

  @Override
  public void set(String path, String name, byte[] value) throws AdapterException {
    execute(() -> files.attributes().set(resolve(path), "user." + name, value, SetMode.ANY));
  }

  @Override
  public void remove(String path, String name) throws AdapterException {
    execute(() -> files.attributes().remove(resolve(path), "user." + name));
  }

  @Override
  public void setUsers(String path, Scope scope, Map<String, Integer> permissions)
      throws AdapterException {
    List<AclEntry> acl = entries(permissions);
    if (scope == Scope.ACCESS) {
      execute(() -> files.attributes().setAcl(resolve(path), acl));
    } else {
      execute(() -> files.attributes().setDefaultAcl(resolve(path), acl));
    }
  }

  private static List<AclEntry> entries(Map<String, Integer> permissions) {
    List<AclEntry> acl = new ArrayList<>();
    acl.add(new AclEntry(Tag.OWNER, "", 7));
    permissions.forEach((user, bits) -> acl.add(new AclEntry(Tag.USER, user, bits)));
    acl.add(new AclEntry(Tag.OWNING_GROUP, "", 0));
    permissions.values().stream()
        .reduce((one, other) -> one | other)
        .ifPresent(mask -> acl.add(new AclEntry(Tag.MASK, "", mask)));
    acl.add(new AclEntry(Tag.OTHER, "", 0));
    return acl;
  }

  @Override
  public Map<String, Integer> users(String path, Scope scope) throws AdapterException {
    FileAcls acls = call(() -> files.attributes().acl(resolve(path)));
    List<AclEntry> acl = scope == Scope.ACCESS ? acls.access() : acls.defaults();
    return acl.stream()
        .filter(entry -> entry.tag() == Tag.USER)
        .collect(Collectors.toMap(AclEntry::name, AclEntry::permissions));
  }
}
