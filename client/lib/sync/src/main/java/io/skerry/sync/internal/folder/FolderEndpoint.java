package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;

import io.skerry.client.AclEntry;
import io.skerry.client.Umask;
import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskBackend;
import io.skerry.disk.DiskException;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PosixMetadata;
import io.skerry.sync.internal.endpoint.Predecessor;
import io.skerry.sync.internal.endpoint.RuleText;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A directory on a local file system. Thread-safe, but must not be closed during another call.
///
/// Replaced and deleted files remain in the state directory for 30 days, up to 1 GiB in total. One
/// that is written during or after its replacement returns to the folder as a conflict copy.
public final class FolderEndpoint implements Endpoint {

  /// The file in the state directory that holds the device's own ignore rules.
  public static final String RULES_FILE = "ignore";

  /// A file that is open for writing is quiet when it has not changed for this long.
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

  /// The time that a save may take from its last write to its rename.
  private static final Duration MAX_SAVE = Duration.ofSeconds(2);

  private static final WatchFilter EVERYTHING =
      new WatchFilter() {
        @Override
        public boolean holdsRules(String path) {
          return false;
        }

        @Override
        public Predicate<String> skipped() {
          return path -> false;
        }
      };

  /// Provides the state directory once the folder is locked.
  public interface StateLocator {
    /// Returns an existing directory outside the folder. The endpoint uses the names `lock`,
    /// `staging`, `partial`, `kept`, `ignore` and `rename-probe` in it.
    ///
    /// @param identity the folder's [#identity]
    Path locate(String identity) throws IOException;
  }

  private record State(Optional<Path> directory, @Nullable FolderWriter writer) {}

  private final Path root;
  private final Optional<Path> state;
  private final Optional<FolderPosition> position;
  private final DiskBackend backend;
  private final Consumer<String> notices;

  /// Null if the endpoint is read-only and the root is missing.
  private final @Nullable FolderTree tree;

  /// Null if the endpoint is read-only.
  private final @Nullable FolderWriter writer;

  private volatile @Nullable FolderWatcher watcher;

  private FolderEndpoint(
      Path root,
      DiskBackend backend,
      @Nullable FolderTree tree,
      State state,
      Consumer<String> notices) {
    this.root = root.toAbsolutePath();
    this.backend = backend;
    this.tree = tree;
    this.state = state.directory();
    this.writer = state.writer();
    this.position = Optional.ofNullable(tree).map(it -> new FolderPosition(it.root()));
    this.notices = notices;
  }

  /// Opens an existing directory, marks and locks it, and recovers from a crash.
  ///
  /// @param device appears in the names of conflict copies
  /// @param notices receives messages for the user, on any thread
  /// @throws FolderBusyException if another endpoint has the folder or its state open
  /// @throws IOException if the folder is inside another synced folder, if its marker belongs to
  ///   another user, or if the superuser opens another user's folder
  public static FolderEndpoint open(
      Path root, DiskBackend backend, StateLocator locator, String device, Consumer<String> notices)
      throws IOException {
    FolderTree tree = openTree(root, backend);
    List<FolderLock> locks = new ArrayList<>();
    try {
      FolderLock marker = FolderLock.ofMarker(root, tree);
      locks.add(marker);
      Path directory = locator.locate(identity(root, tree.rootStatus(), marker.status()));
      FolderLock state = FolderLock.take(backend.openRoot(directory, directory.toString()), root);
      locks.add(state);
      var originals =
          new ReplacedOriginals(root.toRealPath(), directory, backend, marker.directory());
      FolderWriter writer =
          FolderWriter.open(
              tree, new FolderWriter.Directories(marker, state, originals), device, notices);
      return new FolderEndpoint(
          root, backend, tree, new State(Optional.of(directory), writer), notices);
    } catch (IOException | RuntimeException e) {
      locks.forEach(FolderLock::close);
      tree.root().close();
      throw e;
    }
  }

  /// Opens a folder without creating or locking anything. All changes fail, and a missing root is
  /// an empty tree.
  ///
  /// @param state the state directory, if the folder has one
  public static FolderEndpoint openReadOnly(Path root, DiskBackend backend, Optional<Path> state)
      throws IOException {
    FolderTree tree = Files.notExists(root) ? null : openTree(root, backend);
    return new FolderEndpoint(root, backend, tree, new State(state, null), notice -> {});
  }

  private static FolderTree openTree(Path root, DiskBackend backend) throws IOException {
    Descriptor top = backend.openRoot(root, "");
    try {
      for (Path above = root.toRealPath().getParent(); above != null; above = above.getParent()) {
        if (Files.isDirectory(above.resolve(STATE_DIRECTORY))) {
          throw new IOException(
              root
                  + ": is inside the synced folder "
                  + above
                  + "; synced folders cannot be nested");
        }
      }
      return new FolderTree(top);
    } catch (IOException e) {
      top.close();
      throw e;
    }
  }

  /// Returns the result of the [StateLocator].
  public Path stateDirectory() {
    return state.orElseThrow();
  }

  @Override
  public String identity() throws IOException {
    if (tree == null) {
      return "missing";
    }
    tree.forgetChecks();
    try (Descriptor current = backend.openRoot(root, "")) {
      Stat status = current.status();
      if (status.isUnix() && !status.isSameInode(tree.rootStatus())) {
        throw new IOException(root + ": the folder was replaced or its disk was disconnected");
      }
      if (writer != null) {
        if (!writer.marker().isAt(current, STATE_DIRECTORY)) {
          throw new IOException(root.resolve(STATE_DIRECTORY) + ": was removed or replaced");
        }
        if (!writer.state().isAt(writer.state().directory(), "")) {
          throw new IOException(stateDirectory() + ": was removed or replaced");
        }
        writer.trash().recover();
      }
      return identity(root, status, current.status(STATE_DIRECTORY + "/" + FolderLock.FILE));
    }
  }

  /// Without inodes, a copy differs in its path or in the creation time of its files.
  private static String identity(Path root, Stat status, Stat lock) throws IOException {
    return Long.toHexString(
        status.isUnix() ? status.id() : Stat.mix(lock.id(), root.toRealPath().hashCode()));
  }

  @Override
  public Optional<String> position(String earlier) throws IOException {
    return position.isPresent() ? position.get().get(earlier) : Optional.of("");
  }

  @Override
  public boolean ignoresCase() {
    return tree != null && tree.features().ignoresCase();
  }

  @Override
  public boolean storesLinks() {
    return tree == null || tree.features().links();
  }

  @Override
  public boolean isHashing() {
    return true;
  }

  @Override
  public Hints changes(String cursor) throws IOException {
    if (writer != null) {
      writer.trash().recover();
      writer.trash().maintain();
      position.ifPresent(FolderPosition::startPass);
    }
    FolderWatcher current = watcher;
    return current == null ? new Hints(Set.of(""), "") : current.changes(cursor);
  }

  @Override
  public void watch(Runnable onChange) {
    watch(onChange, EVERYTHING);
  }

  @Override
  public synchronized void watch(Runnable onChange, WatchFilter filter) {
    if (watcher != null) {
      watcher.close();
    }
    if (tree != null) {
      Optional<Descriptor> rules = Optional.ofNullable(writer).map(it -> it.state().directory());
      FolderWatcher started = new FolderWatcher(tree, rules, notices, onChange, filter);
      started.start();
      watcher = started;
    }
  }

  @Override
  public String deviceRules() throws IOException {
    StringBuilder rules = new StringBuilder();
    backend.ignoredNames().stream().sorted().forEach(name -> rules.append("(?d)" + name + "\n"));
    return rules + (state.isPresent() ? readRules(state.get()) : "");
  }

  /// Returns the text of the [#RULES_FILE] in a state directory; empty if there is none.
  public static String readRules(Path state) throws IOException {
    Path file = state.resolve(RULES_FILE);
    if (Files.notExists(file)) {
      return "";
    }
    if (!Files.isRegularFile(file) || Files.size(file) > RuleText.MAX_BYTES) {
      throw new IOException(file + ": must be a readable regular file of at most 128 KiB");
    }
    byte[] bytes = Files.readAllBytes(file);
    try {
      return RuleText.decode(bytes);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  @Override
  public boolean isBeingWritten(String path) {
    try (Descriptor parent = tree(path).openParent(path)) {
      Stat status = parent.status(TreePath.name(path));
      long age = System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(status.ctimeNanos());
      return status.isFile()
          && Math.abs(age) < QUIET_PERIOD.toMillis()
          && parent.hasWriter(TreePath.name(path));
    } catch (IOException e) {
      return false; // Reading the file reports the error.
    }
  }

  @Override
  public boolean wasPlacedAfterWriting(String path) throws IOException {
    try (Descriptor parent = tree(path).openParent(path)) {
      Stat file = parent.status(TreePath.name(path));
      // A rename sets the directory's mtime too, and a later chmod does not.
      boolean closedLater =
          (file.mode() & 077) == 0
              && file.ctimeNanos() > Math.max(file.mtimeNanos(), parent.status().mtimeNanos());
      return file.isFile()
          && (closedLater || file.ctimeNanos() - file.mtimeNanos() > MAX_SAVE.toNanos());
    }
  }

  @Override
  public Predecessor predecessor(String path) {
    FolderWatcher current = watcher;
    return current == null ? Predecessor.UNKNOWN : current.predecessor(path);
  }

  @Override
  public Set<String> inOpenDatabases(Collection<String> paths) {
    return tree == null ? Set.of() : OpenDatabases.select(tree, paths);
  }

  @Override
  public Entry stat(String path) throws IOException {
    return tree == null ? Entry.ABSENT : tree.stat(path);
  }

  @Override
  public Map<String, Entry> list(String directory) throws IOException {
    return tree == null && directory.isEmpty() ? Map.of() : tree(directory).list(directory);
  }

  @Override
  public Collection<String> names(String directory) throws IOException {
    return tree == null ? List.of() : tree.names(directory);
  }

  @Override
  public Optional<Attributes> permissions(String path) throws IOException {
    try (Descriptor parent = tree(path).openDirectory(TreePath.parent(path));
        Descriptor file = parent.open(path.isEmpty() ? "." : TreePath.name(path))) {
      List<AclEntry> acl = PosixMetadata.beyondMode(FileAccess.acl(file, PosixAcl.ACCESS));
      if (acl.isEmpty()) {
        return Optional.empty();
      }
      String metadata = new PosixMetadata("", "", acl, List.of(), Map.of()).encode();
      return Optional.of(new Attributes(file.status().mode() & 0777, 0, metadata));
    } catch (DiskException e) {
      throw e.isMissing() ? new StaleEntryException(path) : e;
    }
  }

  @Override
  public int umask() {
    return Umask.ofProcess();
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    try (Descriptor parent = tree(path).openParent(path)) {
      FileSource source = FileSource.open(parent, TreePath.name(path), expected);
      try {
        if (writer != null) {
          writer.changed().addObserved(source.file());
          writer.changed().addObserved(parent);
        }
        return source;
      } catch (IOException e) {
        source.close();
        throw e;
      }
    }
  }

  @Override
  public Sink create(String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    return writer().create(path, expected, attributes, tag);
  }

  @Override
  public void retainUnfinished(Collection<String> paths) throws IOException {
    writer().partials().retain(paths);
  }

  @Override
  public List<Outcome> apply(List<Operation> operations) {
    try {
      return writer().newBatch().apply(operations);
    } catch (IOException e) {
      return operations.stream().<Outcome>map(operation -> new Outcome.Failed(e)).toList();
    }
  }

  @Override
  public void flush() throws IOException {
    if (writer != null) {
      writer.changed().flush();
      position.ifPresent(FolderPosition::onFlush);
    }
  }

  @Override
  public void retain(String path, byte[] content) throws IOException {
    writer().trash().retain(path, content);
  }

  private FolderTree tree(String path) throws StaleEntryException {
    if (tree == null) {
      throw new StaleEntryException(path);
    }
    return tree;
  }

  private FolderWriter writer() throws IOException {
    if (writer == null) {
      throw new IOException(root + ": is open for reading only");
    }
    return writer;
  }

  @Override
  public synchronized void close() {
    if (watcher != null) {
      watcher.close();
    }
    if (writer != null) {
      writer.close();
    }
    if (tree != null) {
      tree.root().close();
    }
  }
}
