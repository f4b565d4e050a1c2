package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;

import io.skerry.disk.Descriptor;
import io.skerry.disk.DiskException;
import io.skerry.disk.DiskException.Kind;
import io.skerry.disk.EventQueue;
import io.skerry.disk.EventQueue.Change;
import io.skerry.disk.Stat;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Predecessor;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.local.LocalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Turns the events of an [EventQueue] into hints. Without events, every hint is the root, and the
/// watcher polls the folder to learn when it has changed. Thread-safe.
final class FolderWatcher implements AutoCloseable {
  static final int MAX_HINTS = 10_000;

  /// Within these limits, polling takes a twentieth of the time.
  private static final Duration MIN_POLL_PAUSE = Duration.ofSeconds(2);

  private static final Duration MAX_POLL_PAUSE = Duration.ofSeconds(30);
  private static final int PAUSE_FACTOR = 20;

  private final FolderTree tree;

  /// The directory of the device's rules.
  private final Optional<Descriptor> state;

  private final Consumer<String> notices;
  private final Runnable onChange;
  private final Endpoint.WatchFilter filter;
  private final String cursorPrefix = UUID.randomUUID() + ":";
  private final Map<Object, String> paths = new HashMap<>();
  private final NavigableMap<String, Object> watches = new TreeMap<>();

  /// Hinted subtrees that need watches before the hint is returned.
  private final Set<String> unwatched = new HashSet<>(Set.of(""));

  /// The generation in which each path last changed. A hint remains until a cursor acknowledges it.
  private final Map<String, Long> hints = new HashMap<>();

  private final Predecessors predecessors;
  private long generation = 1;
  private long acknowledged = 1;
  private @Nullable Object stateWatch;
  private boolean hasNews;
  private boolean closed;
  private @Nullable EventQueue queue;

  FolderWatcher(
      FolderTree tree,
      Optional<Descriptor> state,
      Consumer<String> notices,
      Runnable onChange,
      Endpoint.WatchFilter filter) {
    this.filter = filter;
    this.tree = tree;
    this.predecessors = new Predecessors(tree);
    this.state = state;
    this.notices = notices;
    this.onChange = onChange;
  }

  synchronized void start() {
    try {
      queue = tree.root().newEventQueue().orElse(null);
    } catch (IOException e) {
      fallBack(e);
    }
    EventQueue events = queue;
    watchDeviceRules();
    addWatches();
    Thread thread = new Thread(() -> run(events), "skerry-sync-folder-watch");
    thread.setDaemon(true);
    thread.start();
  }

  private void watchDeviceRules() {
    try {
      if (queue != null && state.isPresent()) {
        stateWatch = queue.add(state.get());
      }
    } catch (IOException e) {
      fallBack(e);
    }
  }

  /// Owns the queue, so that it is never closed during a wait.
  private void run(@Nullable EventQueue events) {
    try {
      while (events != null && isWatching()) {
        events.await();
        if (takeNews()) {
          onChange.run();
        }
      }
    } finally {
      synchronized (this) {
        queue = null;
      }
      if (events != null) {
        events.close();
      }
    }
    poll();
  }

  private void poll() {
    OptionalLong seen = OptionalLong.empty();
    long millis = 0;
    while (pause(millis)) {
      long start = System.nanoTime();
      OptionalLong now = OptionalLong.of(fingerprint());
      millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) * PAUSE_FACTOR;
      millis = Math.max(MIN_POLL_PAUSE.toMillis(), Math.min(MAX_POLL_PAUSE.toMillis(), millis));
      if (!now.equals(seen) && pause(0)) {
        onChange.run();
      }
      seen = now;
    }
  }

  /// Returns a number that changes with any entry that is not skipped.
  private long fingerprint() {
    Predicate<String> skipped = filter.skipped();
    long sum = 0;
    for (Deque<String> open = new ArrayDeque<>(List.of("")); !open.isEmpty() && pause(0); ) {
      String path = open.pop();
      try (Descriptor directory = tree.openDirectory(path)) {
        // The time of the directory reveals an entry that has come and gone.
        sum += directory.status().stamp();
        if (path.isEmpty() && state.isPresent()) {
          sum += state.get().status(FolderEndpoint.RULES_FILE).stamp();
        }
        for (Map.Entry<String, Entry> child : tree.list(path).entrySet()) {
          String below = TreePath.child(path, child.getKey());
          sum += Stat.mix(below.hashCode(), child.getValue().hashCode()) * (below.hashCode() | 1);
          if (child.getValue().isDirectory() && !skipped.test(below)) {
            open.push(below);
          }
        }
      } catch (IOException e) {
        sum += path.hashCode() + 1L;
      }
    }
    return sum;
  }

  /// Returns false as soon as the watcher is closed.
  private synchronized boolean pause(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    try {
      while (!closed && end - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
      return !closed;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized boolean isWatching() {
    return queue != null;
  }

  private synchronized boolean takeNews() {
    pause(5); // Lets the kernel coalesce the events of a burst of writes.
    drain(false);
    boolean news = hasNews && !closed;
    hasNews = false;
    return news;
  }

  synchronized Endpoint.Hints changes(String cursor) {
    drain(true);
    addWatches();
    hasNews = false;
    long seen =
        cursor.startsWith(cursorPrefix)
            ? Long.parseLong(cursor.substring(cursorPrefix.length()))
            : 0;
    hints.values().removeIf(changed -> changed <= seen);
    predecessors.acknowledge(seen);
    boolean all = queue == null || seen < acknowledged || hints.containsKey("");
    acknowledged = Math.max(acknowledged, seen);
    return new Endpoint.Hints(
        all ? Set.of("") : Set.copyOf(hints.keySet()), cursorPrefix + generation++);
  }

  synchronized Predecessor predecessor(String path) {
    drain(true);
    return predecessors.of(path);
  }

  private void drain(boolean complete) {
    try {
      if (queue != null) {
        queue.drain(new Events(), complete);
      }
    } catch (EventQueue.BrokenException e) {
      fallBack(e);
    }
  }

  /// Is called while the watcher is locked.
  private final class Events implements EventQueue.Listener {
    @Override
    public void changed(Object watch, Optional<String> name, Change change) {
      if (watch.equals(stateWatch) && name.equals(Optional.of(FolderEndpoint.RULES_FILE))) {
        hint("", true);
      }
      String directory = paths.get(watch);
      if (directory == null) {
        return;
      }
      String path =
          name.filter(it -> !it.isEmpty())
              .map(it -> TreePath.child(directory, it))
              .orElse(directory);
      if (path.startsWith(STATE_DIRECTORY + "/") || isInState(path)) {
        return;
      } else if (name.isEmpty()) {
        hint(directory, false);
      } else if (name.get().isEmpty()) {
        if (directory.isEmpty()) { // Other directories are reported by their parents.
          hint("", true);
        }
      } else if (TreePath.name(path).equals(STATE_DIRECTORY)) {
        if (change != Change.ATTRIBUTES) {
          hint(TreePath.parent(path), true);
        }
      } else {
        changed(path, change);
      }
    }

    /// A recursive watch of a home directory also reports each write of the sync itself. Only the
    /// portable backend has such watches, and locations that lie below one another.
    private boolean isInState(String path) {
      Path root = tree.root().location();
      return state
          .map(Descriptor::location)
          .filter(own -> own.startsWith(root))
          .filter(own -> TreePath.isWithin(path, LocalStore.textOf(root.relativize(own))))
          .isPresent();
    }

    private void changed(String path, Change change) {
      if (change == Change.LEFT) {
        removeWatches(path);
      }
      predecessors.observe(path, change, generation);
      hint(path, change == Change.APPEARED || change == Change.ATTRIBUTES);
      if (filter.holdsRules(path)) {
        hint(TreePath.parent(path), true);
      }
    }

    @Override
    public void ended(Object watch) {
      String directory = paths.remove(watch);
      if (directory != null) {
        watches.remove(directory, watch);
        hint(directory, true);
      }
    }

    @Override
    public void overflowed(Object watch) {
      hint(paths.getOrDefault(watch, ""), true);
    }

    @Override
    public void overflowed() {
      hint("", true);
    }
  }

  private void hint(String path, boolean needsWatches) {
    if (hints.size() >= MAX_HINTS) {
      hints.clear();
      hints.put("", generation);
    }
    hints.put(path, generation);
    hasNews = true;
    if (needsWatches) {
      unwatched.add(unwatched.size() < MAX_HINTS ? path : "");
    }
  }

  private void removeWatches(String top) {
    // '0' is the character after '/'.
    Map<String, Object> below = top.isEmpty() ? watches : watches.subMap(top + "/", top + "0");
    below.values().forEach(this::removeWatch);
    below.clear();
    removeWatch(watches.remove(top));
  }

  private void removeWatch(@Nullable Object watch) {
    if (watch != null && paths.remove(watch) != null && queue != null) {
      queue.remove(watch);
    }
  }

  private void addWatches() {
    Deque<String> open = new ArrayDeque<>(unwatched);
    open.removeIf(
        path -> !path.isEmpty() && TreePath.isWithinAny(TreePath.parent(path), unwatched));
    unwatched.clear();
    if (queue == null || (queue.isRecursive() && watches.containsKey(""))) {
      return;
    }
    EventQueue events = queue;
    Predicate<String> skipped = open.isEmpty() ? path -> false : filter.skipped();
    while (queue != null && !open.isEmpty()) {
      String path = open.pop();
      if (!path.isEmpty() && skipped.test(path)) {
        removeWatches(path);
        continue;
      }
      try (Descriptor directory = tree.openDirectory(path)) {
        register(events.add(directory), path);
        for (Descriptor.Child child : directory.children()) {
          if (child.valid() && child.maybeDirectory() && !events.isRecursive()) {
            open.push(TreePath.child(path, child.name()));
          }
        }
      } catch (EventQueue.BrokenException e) {
        fallBack(e);
      } catch (IOException e) {
        // The parent reports when a missing or forbidden directory changes. Retry other errors.
        if (e instanceof DiskException error && !error.isMissing() && !error.is(Kind.DENIED)) {
          unwatched.add(path);
          hints.put(path, generation + 1);
        }
      }
    }
  }

  private void register(Object watch, String path) {
    String oldPath = paths.put(watch, path);
    if (oldPath != null) {
      watches.remove(oldPath, watch);
    }
    removeWatch(watches.put(path, watch));
  }

  private void fallBack(IOException cause) {
    stopWatching();
    notices.accept("cannot watch the folder (" + cause.getMessage() + "); polling it instead");
  }

  private void stopWatching() {
    if (queue != null) {
      queue.stop();
    }
    queue = null;
    paths.clear();
    watches.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    stopWatching();
    notifyAll();
  }
}
