package io.skerry.sync.internal.cluster;

import io.skerry.client.ChangeFeed;
import io.skerry.client.CreateOutcome;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.parallel.Parallel;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.Relocatable;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.Sources;
import io.skerry.sync.internal.endpoint.StaleEntryException;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Modes;
import io.skerry.transfer.cluster.Authorship;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A directory tree in a cluster. An entry's ID is its inode, and its stamp is its data version.
/// Thread-safe.
///
/// All observations come from the leader, whatever the client caches. Calls apply to the root that
/// [#identity] last found, and fail if it is no longer in place.
public final class ClusterEndpoint implements Endpoint {
  private static final int CONCURRENT_OPERATIONS = 32;

  /// The change feed omits deeper paths.
  private static final int MAX_FEED_DEPTH = 512;

  /// A longer listing may span several requests.
  private static final int SINGLE_PAGE_ENTRIES = 2_000;

  private final FileSystem files;
  private final String root;
  private final boolean exact;
  private final MergeInputs mergeInputs;
  private final ClusterRollbacks rollbacks;
  private final ClusterHandovers handovers;
  private final Observations seen = new Observations();
  private final List<Thread> watchers = new CopyOnWriteArrayList<>();
  private final Parallel calls = new Parallel(CONCURRENT_OPERATIONS);
  private volatile boolean closed;
  private volatile @Nullable ClusterTree bound;
  private volatile AccountTranslation accounts = AccountTranslation.NONE;
  private volatile int maxDepth = MAX_FEED_DEPTH;
  private volatile boolean missingAsEmpty;
  private volatile boolean missing;
  private volatile long serverRun;

  /// Keeps the inputs of merges outside the cluster.
  public interface MergeInputs {
    /// Fails every merge.
    MergeInputs REFUSED =
        (path, content) -> {
          throw new IOException(
              "a cluster cannot keep the inputs of a merge; use another conflict policy");
        };

    /// See [Endpoint#retain].
    void retain(String path, byte[] content) throws IOException;
  }

  /// Creates an endpoint without contacting the cluster.
  ///
  /// @param client remains open when the endpoint is closed
  /// @param path the root, `/NAMESPACE` or a directory below it; links in this path are followed
  public ClusterEndpoint(Skerry client, String path) {
    this(client, path, /* exact= */ false, MergeInputs.REFUSED);
  }

  private ClusterEndpoint(Skerry client, String path, boolean exact, MergeInputs mergeInputs) {
    this.exact = exact;
    this.mergeInputs = mergeInputs;
    this.files = client.files();
    this.root = path.replaceAll("(?<!^)/\\.?(?=/|\\z)|^/\\.?(?=/)", "");
    this.rollbacks = new ClusterRollbacks(files, root);
    this.handovers = new ClusterHandovers(client, root, this::tree, rollbacks);
  }

  /// Returns an endpoint whose attributes include all mode bits and a `PosixMetadata`. Content and
  /// attributes change in one atomic step. Users and groups are in their common form.
  ///
  /// A change never affects the other hard links of a file, and a new entry is stale if its
  /// directory was replaced since it was observed.
  ///
  /// @param client must have the rights of a superuser in the namespace
  public static ClusterEndpoint exact(
      Skerry client, String path, AccountTranslation accounts, MergeInputs mergeInputs) {
    var endpoint = new ClusterEndpoint(client, path, /* exact= */ true, mergeInputs);
    endpoint.accounts = accounts;
    return endpoint;
  }

  /// Admits paths whose changes the feed would not report, and returns this endpoint.
  public ClusterEndpoint ofAnyDepth() {
    maxDepth = Integer.MAX_VALUE;
    return this;
  }

  /// Makes a missing root read as an empty tree, for a dry run, and returns this endpoint.
  public ClusterEndpoint missingAsEmpty() {
    missingAsEmpty = true;
    return this;
  }

  /// Returns the ID of the cluster, which a restore keeps. Only the namespace needs to exist.
  public String clusterId() throws IOException {
    try (ChangeFeed feed = watchClosestDirectory()) {
      return feed.root().cluster();
    }
  }

  /// Watches the root or else its closest ancestor, because the user may have no access to those
  /// above.
  private ChangeFeed watchClosestDirectory() throws IOException {
    for (String at = root; ; at = at.substring(0, at.lastIndexOf('/'))) {
      try {
        return files.watch(at);
      } catch (SkerryException e) {
        if (!ClusterErrors.isMissing(e) || at.lastIndexOf('/') <= 0) {
          throw ClusterErrors.ofRoot(e);
        }
      }
    }
  }

  /// Returns the ID of the cluster in which [#identity] last found the root. Performs no I/O.
  public Optional<String> lastClusterId() {
    return Optional.ofNullable(bound).map(tree -> tree.identity().cluster());
  }

  /// Returns whether handovers have moved the namespace from one cluster to the current one.
  ///
  /// @param restoreRoot whether to create the root again, for the user only, if it is newer than
  ///   the recovery point of a failover
  public boolean follow(String from, String current, boolean restoreRoot) throws IOException {
    Optional<Relocatable.Relocation> moved = handovers.relocation(from, Optional.empty(), current);
    if (restoreRoot
        && moved.isPresent()
        && !exists()
        && handovers.lacksRoot(moved.get().snapshot())) {
      createRoot(Modes.OWNER, /* isPrivate= */ true);
    }
    return moved.isPresent();
  }

  /// Creates a missing root again, for the user only, if a restore or a rollback has lost it.
  ///
  /// @param position the last result of [#position]
  /// @return whether it did
  public boolean recreateLostRoot(String position) throws IOException {
    try (ChangeFeed feed = watchClosestDirectory()) {
      if (!rollbacks.hasLostRoot(feed, position)) {
        return false;
      }
    }
    createRoot(Modes.OWNER, /* isPrivate= */ true);
    return true;
  }

  @Override
  public Optional<Relocatable> relocatable() {
    return exact ? Optional.empty() : Optional.of(handovers);
  }

  /// Returns the entry for a status, with only its permission bits and modification time.
  public static Entry entry(FileStatus status) {
    return ClusterTree.entry(status);
  }

  /// See [Relocatable#annotation].
  public byte[] annotation(String directory) throws IOException {
    return handovers.annotation(directory);
  }

  /// Returns whether the root exists.
  ///
  /// @throws IOException if it is inaccessible or not a directory
  public boolean exists() throws IOException {
    try {
      locate();
      return true;
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw ClusterErrors.ofRoot(e);
      }
      return false;
    }
  }

  /// Creates the root and its missing ancestors within an existing namespace.
  ///
  /// @param mode permission bits, unless a default ACL applies; the owner always gets all
  ///   permissions
  /// @param isPrivate whether shares above the root must not apply to it
  public void createRoot(int mode, boolean isPrivate) throws IOException {
    try {
      int parent = root.lastIndexOf('/');
      if (isPrivate && parent > 0) {
        files.createDirectories(root.substring(0, parent), ClusterTree.PERMISSIONS, Modes.SHARED);
      }
      files.createDirectories(
          root, isPrivate ? Modes.OWNER : ClusterTree.PERMISSIONS, ~mode & Modes.SHARED);
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  /// Returns whether the client's user owns an entry.
  public boolean isOwner(FileStatus status) throws IOException {
    return status.uid() == tree().user().uid();
  }

  private ClusterTree locate() throws SkerryException {
    while (true) {
      NamespaceSite site = handovers.site();
      try (ChangeFeed feed = site.files().watch(root)) {
        var found =
            new ClusterTree(
                site.files(), root, feed.root(), feed.user(), exact, maxDepth, accounts, seen);
        if (!found.equals(bound) && !site.files().stat(found.confine(root)).isDirectory()) {
          throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, root);
        }
        return found;
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.MOVED || site.isCurrent()) {
          throw e;
        }
      }
    }
  }

  private ClusterTree bind() throws IOException {
    try {
      ClusterTree found = locate();
      bound = found;
      return found;
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  private ClusterTree tree() throws IOException {
    ClusterTree known = bound;
    return known != null ? known : bind();
  }

  private boolean readsAsEmpty() throws IOException {
    if (missingAsEmpty && !missing && bound == null) {
      missing = !exists();
    }
    return missing;
  }

  @Override
  public String identity() throws IOException {
    return readsAsEmpty() ? clusterId() : FeedHints.identity(bind().identity());
  }

  /// A namespace or directory that reuses a name may belong to other users, or lack files on
  /// purpose. A restored cluster is the only replacement that is accepted.
  @Override
  public void checkReplacement(String earlier, String current) throws IOException {
    if (!FeedHints.namespace(earlier).equals(FeedHints.namespace(current))) {
      throw new IOException(
          root
              + " is now in a different namespace with the same name; to upload the local files"
              + " to it, reset the sync state");
    }
    if (FeedHints.incarnation(earlier).equals(FeedHints.incarnation(current))
        && !earlier.equals(current)) {
      throw new IOException(
          root
              + " was replaced by another directory; move the original back, or reset the sync"
              + " state to combine the new one with the local files");
    }
  }

  @Override
  public Optional<String> position(String earlier) throws IOException {
    try (ChangeFeed feed = files.watch(root)) {
      Optional<String> bookmark = ClusterRollbacks.bookmark(feed, earlier);
      boolean valid =
          earlier.isEmpty()
              ? lastClusterId().stream().allMatch(feed.root().cluster()::equals)
              : bookmark.isPresent() && feed.includes(bookmark.get());
      if (!valid) {
        return Optional.empty();
      }
      observe(feed);
      return Optional.of(ClusterRollbacks.position(feed, feed.bookmark(bookmark.orElse(""))));
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    }
  }

  private void observe(ChangeFeed feed) {
    handovers.advance(feed.sequence());
    serverRun = feed.serverRun();
  }

  @Override
  public long serverRun() {
    return serverRun;
  }

  @Override
  public boolean isHashing() {
    return false;
  }

  @Override
  public Hints changes(String cursor) throws IOException {
    if (readsAsEmpty()) {
      return new Hints(Set.of(""), "");
    }
    try (ChangeFeed feed = files.watch(root)) {
      observe(feed);
      return FeedHints.read(feed, root, cursor);
    } catch (SkerryException e) {
      throw ClusterErrors.ofRoot(e);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  static IOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted");
  }

  @Override
  public void watch(Runnable onChange) {
    Thread thread = new Thread(new FeedWatcher(files, root, onChange), "skerry-sync-feed");
    thread.setDaemon(true);
    watchers.add(thread);
    if (!closed) {
      thread.start();
    }
  }

  @Override
  public Entry stat(String path) throws IOException {
    if (readsAsEmpty()) {
      return Entry.ABSENT;
    }
    ClusterTree tree = tree();
    Optional<String> problem = tree.problem(path);
    try {
      return problem.isPresent()
          ? Entry.unknown(problem.get())
          : tree.observe(path, tree.files().stat(tree.resolve(path)));
    } catch (SkerryException e) {
      if (!ClusterErrors.isMissing(e)) {
        throw ClusterErrors.ofEntry(e);
      }
      return Entry.ABSENT;
    }
  }

  @Override
  public Map<String, Entry> list(String directory) throws IOException {
    Map<String, Entry> entries = new HashMap<>();
    if (readsAsEmpty()) {
      return entries;
    }
    ClusterTree tree = tree();
    // Stored names are valid, so only their depth can be a problem.
    Optional<Entry> tooDeep = tree.problem(TreePath.child(directory, "x")).map(Entry::unknown);
    try {
      String path = tree.resolve(directory);
      List<FileStatus> detailed = new ArrayList<>();
      for (FileStatus status :
          directory.isEmpty()
              ? tree.files().list(path).toList()
              : listOneInode(tree.files(), path)) {
        if (tooDeep.isPresent()) {
          entries.put(status.name(), tooDeep.get());
        } else if (tree.needsRequests(status)) {
          detailed.add(status);
        } else {
          entries.put(
              status.name(), tree.observe(TreePath.child(directory, status.name()), status));
        }
      }
      entries.putAll(observeAll(tree, directory, detailed));
      return entries;
    } catch (SkerryException e) {
      throw ClusterErrors.isMissing(e)
          ? new StaleEntryException(directory)
          : ClusterErrors.ofEntry(e);
    }
  }

  private Map<String, Entry> observeAll(
      ClusterTree tree, String directory, List<FileStatus> statuses) throws IOException {
    Map<String, Entry> entries = new ConcurrentHashMap<>();
    calls.forEach(
        statuses,
        status ->
            entries.put(
                status.name(), tree.observe(TreePath.child(directory, status.name()), status)));
    entries.values().removeIf(Entry.ABSENT::equals);
    return entries;
  }

  /// Lists a large directory again by its inode, in case it is replaced between two pages.
  private static List<FileStatus> listOneInode(FileSystem files, String path)
      throws SkerryException {
    List<FileStatus> entries = new ArrayList<>();
    try {
      for (FileStatus status : files.list(path)) {
        if (entries.size() == SINGLE_PAGE_ENTRIES) {
          return files.list(PinnedPath.of(path, files.stat(path).inode())).toList();
        }
        entries.add(status);
      }
      return entries;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof SkerryException cause) {
        throw cause;
      }
      throw e;
    }
  }

  @Override
  public Optional<Attributes> permissions(String path) throws IOException {
    try {
      return readsAsEmpty() ? Optional.empty() : Optional.of(tree().permissions(path));
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public Optional<Attributes> permissions(String path, Entry expected) throws IOException {
    try {
      return Optional.of(tree().permissions(path, expected));
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public Source open(String path, Entry expected) throws IOException {
    return ClusterSource.open(tree(), path, expected);
  }

  @Override
  public Source openLatest(String path, Entry expected) throws IOException {
    return ClusterSource.open(tree(), path, expected, exact);
  }

  @Override
  public Sources openAll(Map<String, Entry> expected) {
    ClusterTree known = bound;
    return known == null || expected.size() < 2
        ? this::openLatest
        : new ClusterSources(known, expected);
  }

  @Override
  public boolean isOwnWork(String path, Entry expected) throws IOException {
    ClusterTree tree = tree();
    try {
      return new Authorship(tree.files(), tree.user().uid()).isOwn(tree.require(path, expected));
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public boolean isShared(String path) throws IOException {
    return !readsAsEmpty() && tree().isShared(path);
  }

  @Override
  public Set<String> linkedFiles() throws IOException {
    return readsAsEmpty() ? Set.of() : tree().linkedFiles();
  }

  @Override
  public Optional<byte[]> readEarlier(String path, Entry version) throws IOException {
    return tree().readEarlier(path, version);
  }

  @Override
  public Optional<String> undoCommand(List<String> paths) throws IOException {
    try {
      return UndoAdvice.command(tree().files().activity(), root, paths);
    } catch (SkerryException e) {
      throw ClusterErrors.ofEntry(e);
    }
  }

  @Override
  public Sink create(String path, Entry expected, Attributes attributes, String tag)
      throws IOException {
    return new ClusterSink(tree(), path, expected, attributes, tag);
  }

  /// Makes a path another name of a file, replacing the expected entry. Requires an exact endpoint.
  public void link(String path, Entry expected, long inode) throws IOException {
    ClusterTree tree = tree();
    try {
      String file = InodePath.of(root, inode);
      NewEntry link =
          expected.isAbsent()
              ? NewEntry.hardLink(tree.resolveNew(path), file)
              : NewEntry.hardLink(tree.ifUnchanged(tree.require(path, expected)), file).replacing();
      if (tree.files().createAll(List.of(link)).get(0) instanceof CreateOutcome.Failed failed) {
        throw failed.failure();
      }
    } catch (SkerryException e) {
      throw ClusterErrors.ofConditional(path, e);
    }
  }

  @Override
  public List<Outcome> apply(List<Operation> operations) {
    try {
      return new OperationBatch(tree(), operations).execute(calls);
    } catch (IOException e) {
      return Collections.nCopies(operations.size(), new Outcome.Failed(e));
    }
  }

  /// Does nothing, because every change is durable when it returns.
  @Override
  public void flush() {}

  @Override
  public void retain(String path, byte[] content) throws IOException {
    mergeInputs.retain(path, content);
  }

  @Override
  public void close() {
    closed = true;
    watchers.forEach(Thread::interrupt);
  }
}
