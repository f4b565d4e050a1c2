package io.skerry.sync.internal.folder;

import static io.skerry.sync.internal.endpoint.TreePath.STATE_DIRECTORY;
import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Turns inotify events into hints. If a directory cannot be watched, it requests periodic full
/// scans instead. Thread-safe.
final class FolderWatcher implements AutoCloseable {
  static final int MAX_HINTS = 10_000;
  private static final int POLL_SECONDS = 30;
  private static final int IN_MODIFY = 0x2;
  private static final int IN_ATTRIB = 0x4;
  private static final int IN_CLOSE_WRITE = 0x8;
  private static final int IN_MOVED_FROM = 0x40;
  private static final int IN_MOVED_TO = 0x80;
  private static final int IN_CREATE = 0x100;
  private static final int IN_DELETE = 0x200;
  private static final int IN_MOVE_SELF = 0x800;
  private static final int IN_Q_OVERFLOW = 0x4000;
  private static final int IN_IGNORED = 0x8000;
  private static final int IN_EXCL_UNLINK = 0x4000000;
  private static final int IN_ISDIR = 0x40000000;
  private static final int EVENTS =
      IN_MODIFY
          | IN_ATTRIB
          | IN_CLOSE_WRITE
          | IN_MOVED_FROM
          | IN_MOVED_TO
          | IN_CREATE
          | IN_DELETE
          | IN_MOVE_SELF
          | IN_EXCL_UNLINK;
  private static final int EVENT_BYTES = 16;
  private static final int POLLIN = 1;

  private final FolderTree tree;
  private final Consumer<String> notices;
  private final Runnable onChange;
  private final Endpoint.WatchFilter filter;
  private final String cursorPrefix = UUID.randomUUID() + ":";
  private final byte[] buffer = new byte[8192];
  private final Map<Integer, String> paths = new HashMap<>();
  private final NavigableMap<String, Integer> watches = new TreeMap<>();

  /// Hinted subtrees that need watches before the hint is returned.
  private final Set<String> unwatched = new HashSet<>(Set.of(""));

  /// The generation in which each path last changed. A hint remains until a cursor acknowledges it.
  private final Map<String, Long> hints = new HashMap<>();

  private long generation = 1;
  private long acknowledged = 1;
  private int stateWatch = -1;
  private boolean hasNews;
  private boolean closed;
  private @Nullable Descriptor inotify;
  private @Nullable Descriptor stopSignal;

  FolderWatcher(
      FolderTree tree, Consumer<String> notices, Runnable onChange, Endpoint.WatchFilter filter) {
    this.filter = filter;
    this.tree = tree;
    this.notices = notices;
    this.onChange = onChange;
  }

  synchronized void start() {
    try {
      stopSignal = new Descriptor(Libc.eventfd(0, Libc.O_CLOEXEC), "eventfd");
      inotify = new Descriptor(Libc.inotify_init1(Libc.O_CLOEXEC | Libc.O_NONBLOCK), "inotify");
    } catch (IOException e) {
      fallBack(e.getMessage() + "; check fs.inotify.max_user_instances");
    }
    Descriptor events = inotify;
    Descriptor stop = stopSignal;
    watchDeviceRules();
    addWatches();
    Thread thread = new Thread(() -> run(events, stop), "skerry-sync-folder-watch");
    thread.setDaemon(true);
    thread.start();
  }

  private void watchDeviceRules() {
    try (Descriptor state = tree.root().openDirectory(STATE_DIRECTORY)) {
      if (inotify != null) {
        int events = IN_CLOSE_WRITE | IN_MOVED_FROM | IN_MOVED_TO | IN_DELETE;
        stateWatch =
            Libc.inotify_add_watch(
                inotify.number(), cString("/proc/self/fd/" + state.number()), events);
      }
    } catch (IOException e) {
      // A folder that is open for reading may have no state directory.
    }
  }

  /// Owns both descriptors, so that they are never closed during a `poll`.
  private void run(@Nullable Descriptor events, @Nullable Descriptor stop) {
    try (events;
        stop) {
      while (events != null && stop != null && isWatching()) {
        Libc.poll(new int[] {events.number(), POLLIN, stop.number(), POLLIN}, 2, -1);
        if (takeNews()) {
          onChange.run();
        }
      }
    } finally {
      synchronized (this) {
        inotify = null;
      }
    }
    while (pause(TimeUnit.SECONDS.toMillis(POLL_SECONDS))) {
      onChange.run();
    }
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
    return inotify != null;
  }

  private synchronized boolean takeNews() {
    pause(5); // Lets the kernel coalesce the events of a burst of writes.
    drain();
    boolean news = hasNews && !closed;
    hasNews = false;
    return news;
  }

  synchronized Endpoint.Hints changes(String cursor) {
    drain();
    addWatches();
    hasNews = false;
    long seen =
        cursor.startsWith(cursorPrefix)
            ? Long.parseLong(cursor.substring(cursorPrefix.length()))
            : 0;
    hints.values().removeIf(changed -> changed <= seen);
    boolean all = inotify == null || seen < acknowledged || hints.containsKey("");
    acknowledged = Math.max(acknowledged, seen);
    return new Endpoint.Hints(
        all ? Set.of("") : Set.copyOf(hints.keySet()), cursorPrefix + generation++);
  }

  private void drain() {
    ByteBuffer in = ByteBuffer.wrap(buffer).order(ByteOrder.nativeOrder());
    for (int reads = 0; inotify != null; reads++) {
      long end = Libc.read(inotify.number(), buffer, buffer.length);
      if (end < 0 && Libc.errno() != Libc.EAGAIN) {
        fallBack(Libc.errorText());
      }
      for (int at = 0; at < end; at += EVENT_BYTES + in.getInt(at + 12)) {
        byte[] name =
            in.getInt(at + 12) == 0 ? new byte[0] : FileNames.untilNul(buffer, at + EVENT_BYTES);
        handle(in.getInt(at), in.getInt(at + 4), FileNames.decode(name));
      }
      if (end < buffer.length / 2) {
        return; // The queue was empty, or another event would have fitted.
      }
      if (reads == MAX_HINTS) {
        hint("", true);
        return;
      }
    }
  }

  private void handle(int watch, int mask, Optional<String> decoded) {
    String directory = paths.get(watch);
    if ((mask & IN_Q_OVERFLOW) != 0
        || (watch == stateWatch && decoded.equals(Optional.of(FolderEndpoint.RULES_FILE)))) {
      hint("", true);
    }
    if (directory == null) {
      return;
    }
    if ((mask & IN_IGNORED) != 0) {
      paths.remove(watch);
      watches.remove(directory, watch);
      hint(directory, true);
    } else if (decoded.isEmpty()) {
      hint(directory, false);
    } else if (decoded.get().isEmpty()) {
      if (directory.isEmpty()) { // Other directories are reported by their parents.
        hint("", true);
      }
    } else if (decoded.get().equals(STATE_DIRECTORY)) {
      if ((mask & IN_ATTRIB) == 0) {
        hint(directory, true);
      }
    } else {
      String path = TreePath.child(directory, decoded.get());
      boolean isDirectory = (mask & IN_ISDIR) != 0;
      if (isDirectory && (mask & IN_MOVED_FROM) != 0) {
        removeWatches(path);
      }
      hint(path, isDirectory);
      if (filter.holdsRules(path)) {
        hint(directory, true);
      }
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
    Map<String, Integer> below = top.isEmpty() ? watches : watches.subMap(top + "/", top + "0");
    below.values().forEach(this::removeWatch);
    below.clear();
    removeWatch(watches.remove(top));
  }

  private void removeWatch(@Nullable Integer watch) {
    if (watch != null && paths.remove(watch) != null && inotify != null) {
      Libc.inotify_rm_watch(inotify.number(), watch);
    }
  }

  private void addWatches() {
    Deque<String> queue = new ArrayDeque<>(unwatched);
    queue.removeIf(
        path -> !path.isEmpty() && TreePath.isWithinAny(TreePath.parent(path), unwatched));
    unwatched.clear();
    Predicate<String> skipped = queue.isEmpty() ? path -> false : filter.skipped();
    while (inotify != null && !queue.isEmpty()) {
      String path = queue.pop();
      if (!path.isEmpty() && skipped.test(path)) {
        removeWatches(path);
        continue;
      }
      int events = inotify.number();
      try (Descriptor directory = tree.openDirectory(path)) {
        int watch =
            Libc.inotify_add_watch(events, cString("/proc/self/fd/" + directory.number()), EVENTS);
        if (watch < 0 && Libc.errno() != Libc.EACCES) {
          fallBack(
              Libc.errno() == Libc.ENOSPC
                  ? "the limit fs.inotify.max_user_watches is reached"
                  : Libc.errorText());
        } else if (watch >= 0) {
          register(watch, path);
          for (Descriptor.Child child : directory.children()) {
            if (child.valid() && child.maybeDirectory()) {
              queue.push(TreePath.child(path, child.name()));
            }
          }
        }
      } catch (IOException e) {
        // The parent reports when a missing or forbidden directory changes. Retry other errors.
        if (e instanceof ErrnoException error && !error.isMissing() && !error.is(Libc.EACCES)) {
          unwatched.add(path);
          hints.put(path, generation + 1);
        }
      }
    }
  }

  private void register(int watch, String path) {
    String oldPath = paths.put(watch, path);
    if (oldPath != null) {
      watches.remove(oldPath, watch);
    }
    removeWatch(watches.put(path, watch));
  }

  private void fallBack(String reason) {
    stopWatching();
    notices.accept(
        "cannot watch the folder (" + reason + "); scanning every " + POLL_SECONDS + " seconds");
  }

  private void stopWatching() {
    if (inotify != null && stopSignal != null) {
      Libc.eventfd_write(stopSignal.number(), 1);
    }
    inotify = null;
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
