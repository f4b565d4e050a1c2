package io.skerry.transfer;

import io.skerry.client.CreateOutcome;
import io.skerry.client.DirectoryListing;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.Snapshots;
import io.skerry.client.StagedFile;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Role;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The namespace `/n` in memory, with snapshots, pinned and conditional paths. It has directories
/// and regular files with one name, and implements only the calls that tree operations make.
/// Thread-safe.
public final class FakeNamespace {
  private static final String SNAPSHOTS = "/n/.snapshots/";

  /// Runs before a change, and fails it by throwing.
  public interface Hook {
    void run() throws SkerryException;
  }

  /// @param changed stands for the ctime
  private record Node(
      long inode, FileType type, int mode, String text, long version, long changed) {}

  private final NavigableMap<String, Node> nodes = new TreeMap<>();
  private final List<SnapshotStatus> snapshots = new ArrayList<>();
  private final Map<String, Hook> hooks = new HashMap<>();
  private long clock = 1;

  public FakeNamespace() {
    nodes.put("/n", new Node(1, FileType.DIRECTORY, 0755, "", 0, 0));
  }

  public Skerry client() {
    var caller =
        new UserAccount(
            "admin",
            0,
            "admin",
            0,
            List.of(),
            Optional.of(Role.ADMIN),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    ClusterAdmin cluster = fake(ClusterAdmin.class, Map.of("whoAmI", args -> caller));
    return fake(Skerry.class, Map.of("files", args -> files(), "cluster", args -> cluster));
  }

  public FileSystem files() {
    Snapshots history =
        fake(
            Snapshots.class,
            Map.of(
                "list", args -> List.copyOf(snapshots),
                "create", args -> snapshot((String) args[1]),
                "sharesData",
                    args ->
                        node(((FileStatus) args[0]).path())
                            .text
                            .equals(node(((FileStatus) args[1]).path()).text)));
    FileAttributes attributes =
        fake(FileAttributes.class, Map.of("setAll", args -> setAll((List<?>) args[0])));
    return fake(
        FileSystem.class,
        Map.of(
            "snapshots", args -> history,
            "attributes", args -> attributes,
            "stat", args -> status(check((String) args[0])),
            "list", args -> list(check((String) args[0])),
            "ifUnchanged", args -> ifUnchanged((FileStatus) args[0]),
            "delete", args -> remove((String) args[0]),
            "removeDirectory", args -> remove((String) args[0]),
            "setMode", args -> setMode((String) args[0], (int) args[1]),
            "createAll", args -> List.of(mkdir((NewEntry) ((List<?>) args[0]).get(0))),
            "stage", args -> stage((String) args[0])));
  }

  private interface Call {
    Object run(Object[] args) throws SkerryException;
  }

  private <T> T fake(Class<T> type, Map<String, Call> calls) {
    InvocationHandler handler =
        (proxy, method, args) -> {
          synchronized (this) {
            return Objects.requireNonNull(calls.get(method.getName()), method.getName()).run(args);
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /// Runs the hook once, just before the next change to a path. A path with a final slash stands
  /// for the listing of a directory, and `snapshot` for taking one.
  public synchronized void beforeChange(String path, Hook hook) {
    hooks.put(path, hook);
  }

  /// Creates or changes a file, and creates its ancestors.
  public synchronized void write(String path, String text) {
    for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
      nodes.putIfAbsent(
          path.substring(0, slash), new Node(++clock, FileType.DIRECTORY, 0755, "", 0, clock));
    }
    Node old = nodes.getOrDefault(path, new Node(++clock, FileType.REGULAR, 0644, "", 0, 0));
    nodes.put(path, new Node(old.inode, old.type, old.mode, text, old.version + 1, clock));
  }

  public synchronized void deleteTree(String path) {
    nodes.keySet().removeIf(it -> it.equals(path) || it.startsWith(path + '/'));
  }

  /// Returns the content of the files below a directory, by relative path. Omits snapshots below
  /// it.
  public synchronized Map<String, String> contents(String directory) {
    Map<String, String> contents = new TreeMap<>();
    nodes
        .subMap(directory + '/', directory + '0')
        .forEach((path, node) -> {
          String relative = path.substring(directory.length() + 1);
          if (node.type == FileType.REGULAR && !relative.startsWith(".snapshots/")) {
            contents.put(relative, node.text);
          }
        });
    return contents;
  }

  public synchronized SnapshotStatus snapshot(String name) throws SkerryException {
    runHook("snapshot");
    var snapshot =
        new SnapshotStatus(
            "n", name, clock, Instant.EPOCH, "admin", Optional.empty(), Optional.empty(), clock);
    snapshots.add(snapshot);
    Map.copyOf(nodes)
        .forEach((path, it) -> {
          if (!path.startsWith(SNAPSHOTS)) {
            long inode = new InodeId(it.inode).inView(snapshots.size()).value();
            nodes.put(
                snapshot.path() + path.substring("/n".length()),
                new Node(inode, it.type, it.mode, it.text, it.version, it.changed));
          }
        });
    return snapshot;
  }

  private void runHook(String path) throws SkerryException {
    Hook hook = hooks.remove(path);
    if (hook != null) {
      hook.run();
    }
  }

  private Node node(String path) throws SkerryException {
    return Optional.ofNullable(nodes.get(path))
        .orElseThrow(() -> SkerryException.of(ErrorCode.NOT_FOUND, path));
  }

  /// Returns the plain form of a path whose pin and conditions hold.
  private String check(String text) throws SkerryException {
    RemotePath path = RemotePath.parse(text);
    RemotePath.Pin pin = path.pin();
    String plain = path.toString();
    if ((pin.inode() != 0 && node(plain).inode != pin.inode())
        || (pin.directory() != 0 && node(path.parent().toString()).inode != pin.directory())
        || (pin.ctimeNanos().isPresent() && node(plain).changed != pin.ctimeNanos().getAsLong())) {
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, plain);
    }
    return plain;
  }

  private String beginChange(String text) throws SkerryException {
    runHook(RemotePath.parse(text).toString());
    return check(text);
  }

  private static String ifUnchanged(FileStatus status) throws SkerryException {
    return RemotePath.parse(status.path())
        .onlyIf(status.inode(), status.version(), OptionalLong.of(status.ctime().getEpochSecond()))
        .text();
  }

  private FileStatus status(String path) throws SkerryException {
    Node node = node(path);
    return new FileStatus(
        path,
        path.substring(path.lastIndexOf('/') + 1),
        node.type,
        node.mode,
        "admin",
        "admin",
        0,
        0,
        node.text.length(),
        1,
        Instant.EPOCH,
        Instant.EPOCH,
        Instant.ofEpochSecond(node.changed),
        node.version,
        Optional.empty(),
        node.inode,
        0,
        false,
        false,
        0,
        0);
  }

  private DirectoryListing list(String directory) throws SkerryException {
    runHook(directory + '/');
    List<FileStatus> entries = new ArrayList<>();
    for (String path : nodes.subMap(directory + '/', directory + '0').keySet()) {
      if (path.lastIndexOf('/') == directory.length()) {
        entries.add(status(path));
      }
    }
    return fake(
        DirectoryListing.class,
        Map.of("iterator", args -> entries.iterator(), "toList", args -> entries));
  }

  private FileStatus remove(String text) throws SkerryException {
    FileStatus status = status(beginChange(text));
    if (!list(status.path()).toList().isEmpty()) {
      throw SkerryException.of(ErrorCode.DIRECTORY_NOT_EMPTY, status.path());
    }
    nodes.remove(status.path());
    return status;
  }

  private FileStatus setMode(String text, int mode) throws SkerryException {
    String path = beginChange(text);
    Node old = node(path);
    nodes.put(path, new Node(old.inode, old.type, mode, old.text, old.version, ++clock));
    return status(path);
  }

  private List<Optional<SkerryException>> setAll(List<?> changes) {
    Map.Entry<?, ?> change = (Map.Entry<?, ?>) changes.get(0);
    try {
      setMode((String) change.getKey(), ((EntryAttributes) change.getValue()).mode());
      return List.of(Optional.empty());
    } catch (SkerryException e) {
      return List.of(Optional.of(e));
    }
  }

  private CreateOutcome mkdir(NewEntry entry) {
    try {
      return new CreateOutcome.Created(
          create(entry.path(), FileType.DIRECTORY, entry.attributes(), "", false));
    } catch (SkerryException e) {
      return new CreateOutcome.Failed(e);
    }
  }

  private FileStatus create(
      String text, FileType type, EntryAttributes attributes, String content, boolean replace)
      throws SkerryException {
    String path = beginChange(text);
    if (!replace && nodes.containsKey(path)) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, path);
    }
    nodes.put(path, new Node(++clock, type, attributes.mode(), content, 0, clock));
    return status(path);
  }

  private StagedFile stage(String text) {
    StringBuilder content = new StringBuilder();
    return fake(
        StagedFile.class,
        Map.of(
            "append", args -> content.append(node(check((String) args[0])).text),
            "publish",
                args ->
                    create(
                        text,
                        FileType.REGULAR,
                        (EntryAttributes) args[0],
                        content.toString(),
                        (boolean) args[1]),
            "replace",
                args -> {
                  String path = beginChange(ifUnchanged((FileStatus) args[0]));
                  write(path, content.toString());
                  return status(path);
                },
            "close", args -> content));
  }
}
