package io.skerry.fuse.ops;

import io.skerry.client.LockSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.fuse.content.OpenedFile;
import io.skerry.fuse.content.OpenedFiles;
import io.skerry.fuse.protocol.Errno;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.protocol.Operation;
import io.skerry.fuse.protocol.Reply;
import io.skerry.fuse.tree.Node;
import io.skerry.fuse.tree.NodeTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Confines a database to one mount while its processes coordinate through a mapped file, because
/// each machine has its own copy of the mapped pages (ADR 0058). Thread-safe.
///
/// The mount *claims* that file with a lock that applications cannot see. It also holds a *fence*,
/// a shared lock, on each data file that it writes, so that the cluster rejects the commit once the
/// mount's locks have expired. Both belong to the handles that needed them, which are represented
/// by their set of lock owners.
final class SharedMemoryGuard {
  private static final String SQLITE_MEMORY = "-shm";
  private static final String SQLITE_LOG = "-wal";
  private static final String LMDB_MEMORY = "lock.mdb";
  private static final String LMDB_DATA = "data.mdb";

  /// With `MDB_NOSUBDIR`, appended to the name of the data file.
  private static final String LMDB_MEMORY_SUFFIX = "-lock";

  private static final String BERKELEY_MEMORY = "__db.001";

  /// The byte that each SQLite connection locks while it uses the shared memory.
  private static final long SQLITE_ATTACH_BYTE = 128;

  /// Covers the delay between the last `close` on another mount and the release of its claim.
  private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(1);

  private static final LockOwner CLAIM = new LockOwner(LockSpec.Kind.SHARED_MEMORY, 0);
  private static final LockOwner FENCE = new LockOwner(LockSpec.Kind.SHARED_MEMORY, 1);

  private final NodeTable nodes;
  private final OpenedFiles openFiles;
  private final LockOperations locks;
  private final FailureLog failures;

  SharedMemoryGuard(
      NodeTable nodes, OpenedFiles openFiles, LockOperations locks, FailureLog failures) {
    this.nodes = nodes;
    this.openFiles = openFiles;
    this.locks = locks;
    this.failures = failures;
  }

  /// Berkeley DB takes no file lock that would show its use of the file.
  static boolean isClaimedOnOpen(String name) {
    return name.equals(BERKELEY_MEMORY);
  }

  /// Must follow each open for reading and writing.
  void onOpened(OpenedFile file, Set<LockOwner> handle) throws SkerryException, FuseException {
    if (isClaimedOnOpen(nodes.name(file.node()))) {
      claim(file, handle, /* writes= */ true);
    }
  }

  /// Returns whether this is the byte-range lock with which SQLite or LMDB starts to use the file.
  boolean isAttaching(OpenedFile file, Operation.LockRange lock) {
    if (lock.start() != lock.end() || lock.type() == Operation.LockType.NONE) {
      return false;
    }
    String name = nodes.name(file.node());
    if (name.endsWith(SQLITE_MEMORY)) {
      return lock.start() == SQLITE_ATTACH_BYTE;
    }
    // Ordinary lock files have such names too, but are locked exclusively or have no content.
    return (name.equals(LMDB_MEMORY) || name.endsWith(LMDB_MEMORY_SUFFIX))
        && lock.start() == 0
        && lock.type() == Operation.LockType.SHARED
        && file.node().mappableHandles() > 0
        && file.size(0) > 0;
  }

  /// Claims a file until the handle is released. Mounts that cannot write it share their claim.
  ///
  /// @throws FuseException ENOLCK if another mount has claimed it
  void claim(OpenedFile file, Set<LockOwner> handle, boolean writes)
      throws SkerryException, FuseException {
    synchronized (file) {
      handle.add(CLAIM);
      if ((!writes && isClaimed(file)) || locks.acquire(file, spec(CLAIM, writes), CLAIM_TIMEOUT)) {
        return;
      }
    }
    failures.logRefusedLock(
        nodes.displayPath(file.node())
            + ": the database is open on another mount, and its shared memory works only within"
            + " one. Close it there first, or use a rollback journal with SQLite"
            + " (PRAGMA journal_mode=DELETE)");
    throw new FuseException(Errno.ENOLCK);
  }

  boolean isClaimed(OpenedFile file) throws SkerryException {
    return locks.mayHold(file, CLAIM);
  }

  /// Each owner locks its own byte, so claims and fences never conflict.
  private static LockSpec spec(LockOwner owner, boolean exclusive) {
    long number = owner.owner();
    return new LockSpec(owner.kind(), number, number, exclusive, OptionalLong.of(number), 0);
  }

  /// Drops what was cached of the data files before the claim. SQLite keeps them open while it is
  /// refused, and does not lock them again.
  void refreshDatabase(OpenedFile memory, Reply reply) throws SkerryException {
    for (OpenedFile file : dataFiles(memory)) {
      file.refresh();
      reply.invalidatePagesNow(file.node().id(), file.node().pages()::invalidateStale);
    }
  }

  /// Commits the data files before another mount can claim the database.
  void beforeRelease(OpenedFile memory, Set<LockOwner> handle) {
    if (!handle.contains(CLAIM)) {
      return;
    }
    for (OpenedFile file : dataFiles(memory)) {
      try {
        file.commitOrDiscard();
      } catch (SkerryException e) {
        failures.logIgnored("uncommitted writes were lost", e); // the file's handles report it too
      }
    }
  }

  private List<OpenedFile> dataFiles(OpenedFile memory) {
    String name = nodes.name(memory.node());
    Optional<Node> directory = nodes.parent(memory.node());
    return openFiles.all().stream()
        .filter(file -> file != memory && file.access(/* toWrite= */ false).isPresent())
        .filter(file -> directory.isPresent() && nodes.parent(file.node()).equals(directory))
        .filter(file -> memoryNames(nodes.name(file.node())).contains(name))
        .toList();
  }

  /// Returns the names that the shared memory of a data file can have.
  private static List<String> memoryNames(String data) {
    return List.of(
        withoutLogSuffix(data) + SQLITE_MEMORY,
        data.equals(LMDB_DATA) ? LMDB_MEMORY : data + LMDB_MEMORY_SUFFIX,
        BERKELEY_MEMORY);
  }

  private static String withoutLogSuffix(String name) {
    return name.endsWith(SQLITE_LOG)
        ? name.substring(0, name.length() - SQLITE_LOG.length())
        : name;
  }

  /// Fences a write to a data file of a database that this mount has claimed.
  ///
  /// @throws SkerryException LOCK_LOST if another mount may have taken over the database
  void beforeWrite(OpenedFile file, Set<LockOwner> handle) throws SkerryException, FuseException {
    Optional<OpenedFile> guard = locks.mayHoldAny() ? guardOf(file.node()) : Optional.empty();
    if (guard.isEmpty()) {
      return;
    }
    synchronized (file) {
      handle.add(FENCE);
      if (!locks.mayHold(file, FENCE)
          && !locks.acquire(file, spec(FENCE, /* exclusive= */ false), Duration.ZERO)) {
        throw new FuseException(Errno.ENOLCK);
      }
    }
    locks.requireNotLost(guard.get()); // from now on, both locks expire together
  }

  /// Returns the file whose locks entitle this mount to write a data file.
  private Optional<OpenedFile> guardOf(Node data) throws SkerryException {
    String name = nodes.name(data);
    if (name.endsWith(SQLITE_LOG)) {
      // In exclusive locking mode, SQLite has no shared memory and locks only the database.
      Optional<OpenedFile> database = openSibling(data, withoutLogSuffix(name));
      if (database.filter(locks::mayHold).isPresent()) {
        return database;
      }
    }
    for (String memoryName : memoryNames(name)) {
      Optional<OpenedFile> memory = openSibling(data, memoryName);
      if (memory.isPresent() && isClaimed(memory.get())) {
        return memory;
      }
    }
    return Optional.empty();
  }

  private Optional<OpenedFile> openSibling(Node node, String name) {
    return nodes.sibling(node, name).flatMap(openFiles::find);
  }
}
