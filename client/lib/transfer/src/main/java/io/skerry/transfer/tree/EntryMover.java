package io.skerry.transfer.tree;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.PathFilter;
import io.skerry.transfer.Transfer;
import io.skerry.transfer.TransferListener;
import io.skerry.transfer.TransferSettings;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Moves and copies files and trees within a cluster, as a file manager does: also between
/// namespaces, and without merging directories or replacing anything that the caller did not name.
/// An interrupt cancels the operation. Thread-safe.
public final class EntryMover {
  private static final int THREADS = 4;
  private static final int WRITE = 2;

  /// Where an entry goes.
  ///
  /// @param replaced the regular file at the path, which a regular file may replace if it is
  ///   unchanged; if empty, the path must not exist
  public record Target(String path, Optional<FileStatus> replaced) {}

  private final FileSystem files;
  private final ClusterStore store;
  private final TransferListener listener;

  /// @param listener receives the progress, the warnings, and the failures of entries within a tree
  public EntryMover(Skerry client, TransferListener listener) {
    this.files = client.files();
    this.store = new ClusterStore(client);
    this.listener = listener;
  }

  /// Copies an entry. Within a namespace, the copy is a clone and no data is transferred. It is
  /// shared like its new directory, except that it has the source's [Restrictions].
  ///
  /// @param source read without following a final symbolic link
  /// @return whether the copy is complete; otherwise the listener was told why
  /// @throws SkerryException ALREADY_EXISTS or VERSION_CONFLICT if the target is not as expected
  public boolean copy(FileStatus source, Target target) throws IOException {
    check(source, target);
    return transfer(source, target);
  }

  /// Renames an entry or, where that is impossible, copies it and deletes the source. The source
  /// stays if the copy is incomplete or the source changed meanwhile.
  ///
  /// @return whether the entry has moved; see [#copy]
  public boolean move(FileStatus source, Target target) throws IOException {
    check(source, target);
    Optional<FileStatus> replaced = target.replaced();
    boolean linked = replaced.isPresent() && isLinked(target.path());
    try {
      files.rename(
          PinnedPath.of(source),
          replaced.isPresent() ? files.ifDataUnchanged(replaced.get()) : target.path(),
          replaced.isPresent());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CROSS_NAMESPACE) {
        throw e;
      }
      return copyAndDelete(source, target);
    }
    if (linked && !isLinked(target.path())) {
      listener.linksEnded(target.path());
    }
    return true;
  }

  private boolean isLinked(String path) throws SkerryException {
    return store.audience(Location.of(path).parentPath()).linkedFiles().contains(path);
  }

  private void check(FileStatus source, Target target) throws SkerryException {
    Optional<FileStatus> replaced = target.replaced();
    if (replaced.isEmpty() && files.exists(target.path())) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, target.path());
    }
    if (replaced.isPresent() && !(source.isRegular() && replaced.get().isRegular())) {
      throw SkerryException.of(
          ErrorCode.ALREADY_EXISTS, target.path(), "only a file can replace a file");
    }
    if (replaced.isPresent()
        && !files.stat(target.path()).versionId().equals(replaced.get().versionId())) {
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, target.path());
    }
    if ((realPath(target.path()) + '/').startsWith(realPath(source.path()) + '/')) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT, source.path(), "cannot be moved or copied into itself");
    }
  }

  /// Resolves all components but the last.
  private String realPath(String path) throws SkerryException {
    return files.realPath(Location.of(path).parentPath()) + path.substring(path.lastIndexOf('/'));
  }

  private boolean copyAndDelete(FileStatus source, Target target) throws IOException {
    files.access(files.realPath(Location.of(source.path()).parentPath()), WRITE);
    List<String> shared = new ArrayList<>();
    long before = fingerprint(source, shared::add);
    if (!transfer(source, target)) {
      listener.warned(source.path() + " was kept, because its copy is incomplete");
      return false;
    }
    if (fingerprint(files.stat(PinnedPath.of(source)), path -> {}) != before) {
      throw SkerryException.of(
          ErrorCode.VERSION_CONFLICT,
          source.path(),
          "was kept, because it changed while it was copied");
    }
    files.deleteTree(source.isRegular() ? files.ifDataUnchanged(source) : PinnedPath.of(source));
    shared.forEach(it -> listener.warned("the shares of " + it + " did not move; share it again"));
    return true;
  }

  /// Returns a value that changes with the names and the data in a tree.
  ///
  /// @param shared receives the paths of the entries that have shares
  private long fingerprint(FileStatus root, Consumer<String> shared) throws IOException {
    long hash = 0;
    Deque<Iterator<FileStatus>> levels = new ArrayDeque<>();
    levels.push(List.of(root).iterator());
    try {
      while (!levels.isEmpty()) {
        if (!levels.getFirst().hasNext()) {
          levels.pop();
          continue;
        }
        FileStatus entry = levels.getFirst().next();
        hash = hash * 1_000_003 + Objects.hash(entry.path(), entry.versionId(), entry.mtime());
        if (entry.hasShares()) {
          shared.accept(entry.path());
        }
        if (entry.isDirectory()) {
          levels.push(files.list(entry.path()).iterator());
        }
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return hash;
  }

  private boolean transfer(FileStatus source, Target target) throws IOException {
    Set<Flag> flags = EnumSet.of(Flag.NO_ACLS);
    if (target.replaced().isPresent()) {
      flags.add(Flag.REPLACE);
    }
    if (namespace(source.path()).equals(namespace(target.path()))) {
      flags.add(Flag.CLONE);
    }
    long parent = files.stat(Location.of(target.path()).parentPath(), LinkPolicy.FOLLOW).inode();
    Entry entry =
        store
            .find(Location.of(PinnedPath.of(source)))
            .orElseThrow(() -> SkerryException.of(ErrorCode.NOT_FOUND, source.path()));
    Observer observer = new Observer();
    TransferSettings settings = new TransferSettings(THREADS, PathFilter.ALL, flags);
    try (Transfer transfer = new Transfer(store, store, settings, observer)) {
      transfer.copy(entry, new Location(target.path(), parent));
      transfer.await();
      return !observer.failed.get() && !transfer.isStopped();
    }
  }

  private static String namespace(String path) {
    return path.split("/", 3)[1];
  }

  /// Forwards to the listener, and remembers whether anything failed.
  private final class Observer implements TransferListener {
    final AtomicBoolean failed = new AtomicBoolean();

    @Override
    public void failed(Throwable failure) {
      failed.set(true);
      listener.failed(failure);
    }

    @Override
    public void warned(String message) {
      listener.warned(message);
    }

    @Override
    public void copied(String source, String target, FileType type) {
      listener.copied(source, target, type);
    }

    @Override
    public void advanced(long bytes, boolean transferred) {
      listener.advanced(bytes, transferred);
    }
  }
}
