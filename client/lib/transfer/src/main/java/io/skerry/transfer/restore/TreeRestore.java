package io.skerry.transfer.restore;

import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.PinnedPath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transfer.restore.ListingMerge.Pair;
import io.skerry.transfer.restore.RestoreListener.Action;
import io.skerry.transfer.store.Location;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Walks the snapshot and the live tree together, depth-first, on the calling thread. Files are
/// restored by a pool of threads, and a directory is finished after its last entry. Runs once.
final class TreeRestore {
  private static final int THREADS = 32;

  private final RestoreContext context;
  private final FileRestore fileRestore;
  private final RestoreListener listener;
  private final PrivacyGuard privacy;
  private final ExecutorService pool = Executors.newFixedThreadPool(THREADS);
  private final Semaphore idleThreads = new Semaphore(THREADS);
  private final Deque<Map.Entry<Directory, ListingMerge>> stack = new ArrayDeque<>();
  private final AtomicReference<@Nullable IOException> fatal = new AtomicReference<>();

  private interface Step {
    void run() throws IOException;
  }

  /// A directory with unfinished entries.
  ///
  /// @param prepare runs before a change to an entry
  /// @param finish runs when `pending` reaches 0
  /// @param pending the unfinished entries, plus 1 until all have been listed
  private record Directory(
      @Nullable Directory parent,
      String path,
      long inode,
      Step prepare,
      Step finish,
      AtomicInteger pending) {
    Location child(String name) {
      return new Location(path + '/' + name, inode);
    }
  }

  TreeRestore(RestoreContext context, FileRestore fileRestore, RestoreListener listener) {
    this.context = context;
    this.fileRestore = fileRestore;
    this.listener = listener;
    this.privacy = new PrivacyGuard(context, listener);
  }

  /// @param sources the entries in the snapshot from its root down to the one to restore
  void run(List<FileStatus> sources) throws IOException {
    try {
      start(sources);
      while (!stack.isEmpty() && fatal.get() == null && !Thread.currentThread().isInterrupted()) {
        Directory directory = stack.element().getKey();
        if (!attempt(directory.path(), this::advance)) {
          leave();
        }
      }
    } finally {
      idleThreads.acquireUninterruptibly(THREADS);
      pool.shutdown();
    }
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the restore was interrupted");
    }
    IOException failure = fatal.get();
    if (failure != null) {
      throw failure;
    }
  }

  /// Descends to the entry to restore. Creates its missing ancestors and leaves the others alone.
  private void start(List<FileStatus> sources) throws IOException {
    Directory parent = existing("", 0);
    Location target = parent.child(context.snapshot().namespace());
    Optional<FileStatus> live = Optional.of(context.files().stat(target.path()));
    for (int i = 1; i < sources.size(); i++) {
      if (live.isEmpty()) {
        DirectoryRestore created =
            DirectoryRestore.create(
                context, target, privacy.apply(target, sources.get(i - 1), live));
        parent = directory(parent, target, created, () -> {});
      } else if (live.get().isDirectory()) {
        parent = existing(target.path(), live.get().inode());
      } else {
        throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, target.path());
      }
      stack.push(Map.entry(parent, new ListingMerge(List.of(), List.of())));
      target = parent.child(sources.get(i).name());
      live = live.isEmpty() ? live : context.find(FileRestore.pinned(target));
    }
    visit(parent, target, new Pair(Optional.of(sources.get(sources.size() - 1)), live));
  }

  private void advance() {
    Directory directory = stack.element().getKey();
    stack
        .element()
        .getValue()
        .next()
        .ifPresentOrElse(pair -> visit(directory, directory.child(pair.name()), pair), this::leave);
  }

  private void leave() {
    Directory directory = stack.pop().getKey();
    submit(directory, directory.path(), () -> {});
  }

  private void visit(Directory parent, Location target, Pair pair) {
    Optional<FileStatus> source = pair.source();
    Optional<FileStatus> live = pair.live();
    if (live.filter(FileStatus::isDirectory).isPresent()) {
      attempt(target.path(), () -> enterExisting(parent, target, source, live.orElseThrow()));
    } else if (source.filter(FileStatus::isDirectory).isPresent()) {
      attempt(target.path(), () -> enterMissing(parent, target, source.orElseThrow(), live));
    } else if (source.isPresent()
        && live.isPresent()
        && FileRestore.isUntouched(source.get(), live.get())) {
      listener.completed(Action.UNCHANGED, target.path());
    } else {
      parent.pending().incrementAndGet();
      submit(
          parent,
          target.path(),
          () -> {
            parent.prepare().run();
            restoreFile(target, source, live);
          });
    }
  }

  private void restoreFile(Location target, Optional<FileStatus> source, Optional<FileStatus> live)
      throws IOException {
    listener.completed(
        fileRestore.restore(target, wanted(target, source, live), live), target.path());
  }

  private Optional<FileStatus> wanted(
      Location target, Optional<FileStatus> source, Optional<FileStatus> live)
      throws SkerryException {
    return source.isEmpty() ? source : Optional.of(privacy.apply(target, source.get(), live));
  }

  private void enterMissing(
      Directory parent, Location target, FileStatus source, Optional<FileStatus> obstacle)
      throws IOException {
    ListingMerge entries = new ListingMerge(list(source), List.of());
    context.requireCreatable(target, source);
    parent.prepare().run();
    if (obstacle.isPresent()) {
      restoreFile(target, Optional.empty(), obstacle);
    }
    DirectoryRestore created =
        DirectoryRestore.create(context, target, privacy.apply(target, source, obstacle));
    stack.push(Map.entry(directory(parent, target, created, () -> {}), entries));
  }

  private void enterExisting(
      Directory parent, Location target, Optional<FileStatus> source, FileStatus live)
      throws IOException {
    Optional<FileStatus> original = source.filter(FileStatus::isDirectory);
    Step afterward = () -> {};
    if (original.isEmpty()) {
      parent.prepare().run();
      if (source.isPresent()) {
        context.requireCreatable(target, source.get());
        afterward = () -> restoreFile(target, source, Optional.empty());
      }
    }
    Directory directory =
        directory(
            parent,
            target,
            DirectoryRestore.open(context, wanted(target, original, Optional.of(live)), live),
            afterward);
    try {
      Iterable<FileStatus> sources = original.isPresent() ? list(original.get()) : List.of();
      stack.push(Map.entry(directory, new ListingMerge(sources, list(live))));
    } catch (SkerryException e) {
      release(directory);
      throw e;
    }
  }

  private Iterable<FileStatus> list(FileStatus directory) throws SkerryException {
    return context.files().list(PinnedPath.of(directory));
  }

  /// Returns an ancestor that is not itself restored.
  private static Directory existing(String path, long inode) {
    return new Directory(null, path, inode, () -> {}, () -> {}, new AtomicInteger(1));
  }

  private Directory directory(
      Directory parent, Location target, DirectoryRestore restore, Step afterward) {
    parent.pending().incrementAndGet();
    Step finish =
        () -> {
          listener.completed(restore.finish(), target.path());
          afterward.run();
        };
    return new Directory(
        parent, target.path(), restore.inode(), restore::prepare, finish, new AtomicInteger(1));
  }

  /// Runs a step in the pool, then releases one pending entry of the directory.
  private void submit(Directory directory, String path, Step step) {
    idleThreads.acquireUninterruptibly();
    pool.execute(() -> {
      try {
        attempt(path, step);
        release(directory);
      } catch (RuntimeException | Error e) {
        fatal.compareAndSet(null, new IOException(path + ": " + e, e));
      } finally {
        idleThreads.release();
      }
    });
  }

  private void release(Directory start) {
    Directory directory = start;
    while (directory != null && directory.pending().decrementAndGet() == 0 && fatal.get() == null) {
      attempt(directory.path(), directory.finish());
      directory = directory.parent();
    }
  }

  /// Runs a step, reports any failure, and returns whether it succeeded.
  private boolean attempt(String path, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException e) {
      report(path, e);
    } catch (UncheckedIOException e) {
      report(path, Objects.requireNonNull(e.getCause()));
    }
    return false;
  }

  private void report(String path, IOException failure) {
    if (!(failure instanceof SkerryException cause)) {
      fatal.compareAndSet(null, failure);
      return;
    }
    switch (cause.errorCode()) {
      case VERSION_CONFLICT, ALREADY_EXISTS -> listener.conflict(path);
      case UNAVAILABLE, OUTCOME_UNKNOWN -> fatal.compareAndSet(null, cause);
      default -> listener.failed(path, cause);
    }
  }
}
