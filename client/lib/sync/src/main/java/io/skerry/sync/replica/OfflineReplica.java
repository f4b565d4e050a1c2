package io.skerry.sync.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.Skerry;
import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncReport;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.engine.SyncPair;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

/// An encrypted local copy of a cluster directory that works without a connection and synchronizes
/// in the background. Thread-safe.
///
/// ```java
/// try (var replica = OfflineReplica.open(directory, client, "/demo/notes", key)) {
///   replica.write("2027/todo.txt", bytes);       // durable on this device
///   replica.awaitSynced(Duration.ofSeconds(30)); // durable in the cluster
/// }
/// ```
///
/// File operations never wait for the network. Each is atomic, and durable on the local disk when
/// it returns. Paths are relative, such as `a/b.txt`, and the root is `""`. An invalid path causes
/// an `IllegalArgumentException`. Operations throw `IOException` if the disk fails or the replica
/// is closed, and [ReplicaDamagedException] if stored data fails authentication.
///
/// After a successful pass, the replica renews the certificate of its client if that is a week old.
/// A device can therefore stay offline for 83 days, however briefly the application runs.
public final class OfflineReplica implements Closeable {
  private static final int MAX_NAME_BYTES = 255;
  private static final int MAX_PATH_BYTES = 4096;
  private static final long STOP_MILLIS = 5_000;

  /// Produces the content of a file. For an input stream, use `in::transferTo`.
  @FunctionalInterface
  public interface Content {
    /// Writes all bytes to `out`, which need not be closed. An exception cancels the write.
    void writeTo(OutputStream out) throws IOException;
  }

  private final ReplicaDirectory directory;
  private final RecordStore store;
  private final ReplicaTree tree;
  private final Endpoint remote;
  private final EventQueue events;
  private final ReplicaSync sync;
  private final Thread syncThread;
  private final Thread listenerThread;
  private final AtomicBoolean closed = new AtomicBoolean();

  private OfflineReplica(
      ReplicaDirectory directory, RecordStore store, RemoteRoot root, ReplicaOptions options)
      throws IOException {
    this.directory = directory;
    this.store = store;
    remote = root.endpoint();
    tree = ReplicaTree.open(store);
    events = new EventQueue(store, options.listener());
    sync = new ReplicaSync(directory, tree, events, root, options);
    syncThread = new Thread(sync.loop()::run, "skerry-replica-sync");
    listenerThread = new Thread(() -> events.deliver(this), "skerry-replica-listener");
  }

  /// Returns a new random key. Keep it outside the replica, for example in the system's key store.
  public static byte[] generateKey() {
    return StoreCipher.randomBytes(StoreCipher.KEY_BYTES);
  }

  /// Opens or creates a replica with [ReplicaOptions#defaults].
  ///
  /// @see #open(Path, Skerry, String, byte[], ReplicaOptions)
  public static OfflineReplica open(Path directory, Skerry client, String path, byte[] key)
      throws IOException {
    return open(directory, client, path, key, ReplicaOptions.defaults());
  }

  /// Opens or creates a replica and starts synchronizing it. Needs no connection.
  ///
  /// @param directory holds the encrypted data; on first use it must be empty or missing
  /// @param client must stay open until the replica is closed. The replica synchronizes only with
  ///   the cluster that it reaches first.
  /// @param path `/NAMESPACE/PATH`; created as with umask 077 if it is missing at the first contact
  /// @param key 32 random bytes, as from [#generateKey]; the array is not retained
  /// @throws WrongKeyException if the replica has another key
  /// @throws ReplicaDamagedException if the store is missing, corrupt or has been tampered with
  /// @throws IOException if the replica is already open or belongs to another path
  public static OfflineReplica open(
      Path directory, Skerry client, String path, byte[] key, ReplicaOptions options)
      throws IOException {
    return start(directory, RemoteRoot.of(client, path), key, options);
  }

  static OfflineReplica start(Path path, RemoteRoot root, byte[] key, ReplicaOptions options)
      throws IOException {
    ReplicaDirectory directory = ReplicaDirectory.open(path, key);
    RecordStore store = null;
    try {
      store = directory.openStore();
      root.bindPath(store);
      OfflineReplica replica = new OfflineReplica(directory, store, root, options);
      for (Thread thread : List.of(replica.syncThread, replica.listenerThread)) {
        thread.setDaemon(true);
        thread.start();
      }
      return replica;
    } catch (IOException | RuntimeException e) {
      try (directory) {
        if (store != null) {
          store.close();
        }
      }
      throw e;
    }
  }

  /// Returns an entry, or empty if it does not exist.
  public Optional<ReplicaEntry> stat(String path) throws IOException {
    checkPath(path);
    Entry entry = store.call(() -> tree.stat(path));
    return entry.isAbsent() ? Optional.empty() : Optional.of(ReplicaEntry.of(path, entry));
  }

  /// Returns the entries of a directory, sorted by name.
  ///
  /// @throws NoSuchFileException if it does not exist
  /// @throws NotDirectoryException if it is not a directory
  public List<ReplicaEntry> list(String path) throws IOException {
    checkPath(path);
    return store.call(() -> {
      if (!existing(path).isDirectory()) {
        throw new NotDirectoryException(path);
      }
      return ReplicaEntry.list(tree, path);
    });
  }

  /// Returns the content of a file. Use [#newInputStream] for large files.
  ///
  /// @throws NoSuchFileException if it does not exist
  public byte[] read(String path) throws IOException {
    try (InputStream in = newInputStream(path)) {
      return in.readAllBytes();
    }
  }

  /// Opens the current version of a file. Later changes do not affect the stream, which skips in
  /// constant time, is not thread-safe and must be closed.
  ///
  /// @throws NoSuchFileException if it does not exist
  public InputStream newInputStream(String path) throws IOException {
    checkPath(path);
    return store.call(() -> new ReplicaSource(tree, regular(path, existing(path))).stream());
  }

  /// Creates or replaces a file, and creates missing parents. To modify existing content, use
  /// `writeIfVersion`, because a newer version can arrive at any time.
  ///
  /// @return the new version
  /// @throws FileSystemException if the path is a directory or link, or a parent is not a directory
  public ReplicaEntry write(String path, byte[] content) throws IOException {
    return write(path, out -> out.write(content));
  }

  /// Writes a file of any size in bounded memory. It appears only after `content` has returned.
  public ReplicaEntry write(String path, Content content) throws IOException {
    return writeIf(path, version -> true, content);
  }

  /// Like `write`, if the local file still has a given version. A concurrent change that has not
  /// arrived yet becomes a conflict later.
  ///
  /// @param version from an earlier write, or from a [#stat] that preceded the read;
  ///   [ReplicaEntry#ABSENT] to create the file exclusively
  /// @throws VersionMismatchException if the file has another version
  public ReplicaEntry writeIfVersion(String path, long version, byte[] content) throws IOException {
    return writeIfVersion(path, version, out -> out.write(content));
  }

  /// Conditionally writes a file of any size. The version is checked after `content` has returned.
  ///
  /// @throws VersionMismatchException if the file has another version
  public ReplicaEntry writeIfVersion(String path, long version, Content content)
      throws IOException {
    return writeIf(path, current -> current == version, content);
  }

  private ReplicaEntry writeIf(String path, LongPredicate version, Content content)
      throws IOException {
    checkWritable(path);
    BlockOutputStream writer = store.call(() -> new BlockOutputStream(tree));
    try {
      content.writeTo(writer);
      return store.call(() -> {
        Entry previous = tree.stat(path);
        int mode = previous.isAbsent() ? 0644 : regular(path, previous).attributes().mode();
        if (!version.test(previous.stamp())) {
          throw new VersionMismatchException(path);
        }
        return ReplicaEntry.of(path, writer.commit(path, ReplicaTree.modifiedNow(mode)));
      });
    } finally {
      writer.release();
    }
  }

  /// Creates a directory and its parents, unless they exist.
  ///
  /// @throws NotDirectoryException if one of them is a file or link
  public void createDirectories(String path) throws IOException {
    if (!path.isEmpty()) {
      checkWritable(path);
    }
    store.run(() -> tree.createDirectories(path));
  }

  /// Moves a file, link or directory, and creates missing parents of `to`.
  ///
  /// @throws NoSuchFileException if `from` does not exist
  /// @throws FileAlreadyExistsException if `to` exists
  /// @throws FileSystemException if `to` lies inside `from`
  public void move(String from, String to) throws IOException {
    checkWritable(from);
    checkWritable(to);
    store.run(() -> {
      existing(from);
      if (tree.stat(to).isPresent()) {
        throw new FileAlreadyExistsException(to);
      }
      if (TreePath.isWithin(to, from)) {
        throw new FileSystemException(from, to, "cannot move an entry into itself");
      }
      tree.createDirectories(TreePath.parent(to));
      tree.move(from, to);
    });
  }

  /// Deletes a file, a link or an empty directory.
  ///
  /// @throws NoSuchFileException if it does not exist
  /// @throws DirectoryNotEmptyException if it has entries
  public void delete(String path) throws IOException {
    checkWritable(path);
    store.run(() -> {
      if (existing(path).isDirectory() && !tree.list(path).isEmpty()) {
        throw new DirectoryNotEmptyException(path);
      }
      tree.put(path, Entry.ABSENT);
    });
  }

  /// Deletes an entry and everything below it.
  ///
  /// @throws NoSuchFileException if it does not exist
  public void deleteTree(String path) throws IOException {
    checkWritable(path);
    store.run(() -> {
      existing(path);
      tree.deleteTree(path);
    });
  }

  /// Waits until all changes made before this call are durable in the cluster, possibly as conflict
  /// copies, and all earlier changes in the cluster have arrived. Does not wait for the listener.
  ///
  /// @throws NotSyncedException if a change was refused or awaits a decision
  /// @throws TimeoutException with the reason, such as an unreachable cluster or a missing remote
  ///   directory. Synchronization continues in the background.
  public void awaitSynced(Duration timeout)
      throws IOException, TimeoutException, InterruptedException {
    long start = System.nanoTime();
    try {
      List<Problem> problems;
      do {
        problems = sync.loop().awaitPass(timeout.minusNanos(System.nanoTime() - start)).problems();
        if (problems.stream().anyMatch(problem -> problem.kind() != Problem.Kind.BUSY)) {
          throw new NotSyncedException(problems);
        }
      } while (!problems.isEmpty());
    } catch (CancellationException e) {
      throw new IOException("synchronization has stopped", e);
    }
  }

  /// Returns the state of background synchronization as of its latest attempt. Does not block.
  public SyncStatus status() {
    return sync.loop().status();
  }

  /// Returns the unresolved conflicts as of the latest pass, including those of other devices.
  public List<Conflict> conflicts() throws IOException {
    return events.conflicts();
  }

  /// Resolves a conflict. Works offline, but waits for a running pass. The version that is not
  /// chosen is deleted first, so the path can be absent for a moment.
  ///
  /// @return false if the conflict no longer exists
  public boolean resolve(Conflict conflict, Conflict.Choice choice) throws IOException {
    boolean resolved = sync.resolve(conflict, choice);
    sync.loop().wake();
    return resolved;
  }

  /// Lists both inputs of each automatic merge of the last 30 days, up to 256 MiB in total. Their
  /// paths can be read but not modified, and their names end with that of the merged file.
  public List<ReplicaEntry> mergeInputs() throws IOException {
    return store.call(() -> ReplicaEntry.list(tree, ReplicaEndpoint.MERGE_INPUTS));
  }

  /// Runs a pass that carries out the deletions that were last reported as `Problem.Kind.DELETION`,
  /// whichever side they came from. A later mass deletion remains held, and is in the report.
  ///
  /// @throws IOException if the cluster is unreachable; the deletion then remains held
  public SyncReport confirmDeletions() throws IOException {
    SyncReport report = sync.pass(SyncPair::confirm);
    sync.loop().wake();
    return report;
  }

  /// Runs a pass that undoes the reported deletions by copying the files back from the other side.
  ///
  /// @throws IOException if the cluster is unreachable; the deletion then remains held
  public SyncReport restoreDeletions() throws IOException {
    SyncReport report = sync.pass(SyncPair::restoreDeletions);
    sync.loop().wake();
    return report;
  }

  /// Starts over after the remote directory was replaced by another one. The next pass combines
  /// both sides and deletes nothing, so files that only one side has deleted return.
  ///
  /// @throws IOException if the cluster is unreachable
  public SyncReport reset() throws IOException {
    SyncReport report =
        sync.pass(pair -> {
          pair.reset();
          return pair.sync(Scan.FULL);
        });
    sync.loop().wake();
    return report;
  }

  /// Atomically replaces the key that opens the replica. Keep both keys until this method returns.
  /// Data is not encrypted again, so the old key still decrypts it given an old copy of the
  /// directory.
  ///
  /// @param newKey 32 random bytes
  public void changeKey(byte[] newKey) throws IOException {
    directory.changeKey(newKey);
  }

  /// Stops synchronizing and unlocks the directory. Unsent changes and undelivered events remain
  /// stored. A running listener is interrupted after five seconds. The client stays open.
  @Override
  public void close() throws IOException {
    if (closed.getAndSet(true)) {
      return;
    }
    try (directory;
        store;
        remote;
        sync) {
      events.stop();
      sync.loop().stop();
      syncThread.interrupt();
      if (!Thread.currentThread().equals(listenerThread)) {
        listenerThread.join(STOP_MILLIS);
        listenerThread.interrupt();
      }
      syncThread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Entry existing(String path) throws NoSuchFileException {
    Entry entry = tree.stat(path);
    if (entry.isAbsent()) {
      throw new NoSuchFileException(path);
    }
    return entry;
  }

  private static Entry regular(String path, Entry entry) throws FileSystemException {
    if (!entry.isFile()) {
      throw new FileSystemException(path, null, "not a regular file");
    }
    return entry;
  }

  private static void checkPath(String path) {
    if (!path.isEmpty() && !(TreePath.isValid(path) && UTF_8.newEncoder().canEncode(path))) {
      throw new IllegalArgumentException("'" + path + "' is not a relative path such as a/b.txt");
    }
  }

  private static void checkWritable(String path) {
    checkPath(path);
    if (path.isEmpty()) {
      throw new IllegalArgumentException("the root cannot be written, moved or deleted");
    }
    if (path.getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new IllegalArgumentException("the path exceeds " + MAX_PATH_BYTES + " bytes");
    }
    for (String name : path.split("/", -1)) {
      if (name.equalsIgnoreCase(TreePath.STATE_DIRECTORY)) {
        throw new IllegalArgumentException(path + ": the name " + name + " is reserved");
      }
      if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
        throw new IllegalArgumentException(path + ": a name exceeds " + MAX_NAME_BYTES + " bytes");
      }
    }
  }
}
