package io.skerry.disk;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The events of a `WatchService`. A watch is its key.
///
/// Events arrive asynchronously, but in order. To know that it has all earlier ones, the queue
/// creates a *marker* file in `.skerry-sync` and waits for its event, as Watchman does.
final class WatchServiceQueue implements EventQueue {
  private static final String MARKER = "watch-";

  /// Less than the period of the JDK's service for macOS, which polls every file.
  private static final Duration MAX_DELAY = Duration.ofMillis(1500);

  private static final WatchEvent.Kind<?>[] KINDS = {ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY};

  private final Path root;
  private final Path state;
  private final WatchService service;

  /// The keys that have been taken from the service and may have events.
  private final List<WatchKey> signalled = new ArrayList<>();

  private long markers;
  private boolean hasMarker;
  private boolean stopped;

  private WatchServiceQueue(Path root) throws IOException {
    this.root = root;
    state = root.resolve(FileNames.SYNC_MARKER);
    service = root.getFileSystem().newWatchService();
  }

  /// Returns empty if the system reports changes late or not at all, as macOS does.
  static Optional<EventQueue> open(Path root) throws IOException {
    WatchServiceQueue queue = new WatchServiceQueue(root);
    Thread thread = new Thread(queue::collect, "skerry-sync-folder-events");
    thread.setDaemon(true);
    thread.start();
    boolean works = false;
    try {
      var _ = queue.register(queue.isRecursive() ? root : queue.state);
      works = queue.awaitMarker(Optional.empty());
      return works ? Optional.of(queue) : Optional.empty();
    } catch (UnsupportedOperationException e) {
      return Optional.empty();
    } finally {
      if (!works) {
        queue.close();
      }
    }
  }

  /// Only this thread takes keys from the service, which keeps them in order.
  private void collect() {
    try {
      while (true) {
        WatchKey key = service.take();
        synchronized (signalled) {
          signalled.add(key);
          signalled.notifyAll();
        }
      }
    } catch (ClosedWatchServiceException | InterruptedException e) {
      stop();
    }
  }

  /// A watch on Windows keeps the directories above it from being renamed.
  @Override
  public boolean isRecursive() {
    return PortableFiles.isWindows(root);
  }

  private WatchKey register(Path directory) throws IOException {
    try {
      return isRecursive()
          ? directory.register(service, KINDS, fileTree())
          : directory.register(service, KINDS);
    } catch (ReflectiveOperationException e) {
      throw new UnsupportedOperationException(e);
    }
  }

  /// The modifier is in the optional module `jdk.unsupported`.
  private static WatchEvent.Modifier fileTree() throws ReflectiveOperationException {
    return (WatchEvent.Modifier)
        Class.forName("com.sun.nio.file.ExtendedWatchEventModifier")
            .getField("FILE_TREE")
            .get(null);
  }

  @Override
  public Object add(Descriptor directory) throws IOException {
    try {
      return register(directory.location());
    } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException e) {
      throw new DiskException(directory.path(), DiskException.Kind.DENIED, "cannot be watched");
    } catch (IOException e) {
      throw new BrokenException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void remove(Object watch) {
    ((WatchKey) watch).cancel();
  }

  @Override
  public void await() {
    awaitSignal(System.nanoTime() + Long.MAX_VALUE / 2);
  }

  private void awaitSignal(long deadline) {
    synchronized (signalled) {
      try {
        while (signalled.isEmpty() && !stopped && deadline - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(signalled, deadline - System.nanoTime());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void drain(Listener listener, boolean complete) {
    if (!complete) {
      deliver(Optional.of(listener));
    } else if (!awaitMarker(Optional.of(listener))) {
      listener.overflowed();
    }
  }

  private boolean awaitMarker(Optional<Listener> listener) {
    Path marker = state.resolve(MARKER + ProcessHandle.current().pid() + "-" + ++markers);
    hasMarker = false;
    long deadline = System.nanoTime() + MAX_DELAY.toNanos();
    try {
      Files.delete(Files.createFile(marker));
    } catch (IOException e) {
      return false;
    }
    while (!hasMarker
        && deadline - System.nanoTime() > 0
        && !Thread.currentThread().isInterrupted()) {
      awaitSignal(deadline);
      deliver(listener);
    }
    return hasMarker;
  }

  private void deliver(Optional<Listener> listener) {
    List<WatchKey> keys;
    synchronized (signalled) {
      keys = List.copyOf(signalled);
      signalled.clear();
    }
    for (WatchKey key : keys) {
      List<WatchEvent<?>> events = new ArrayList<>(key.pollEvents());
      boolean valid = key.reset();
      events.addAll(key.pollEvents()); // The reset may have queued these behind the marker.
      for (WatchEvent<?> event : events) {
        if (event.context() instanceof Path name && isMarker(key, name)) {
          hasMarker |= name.toString().endsWith("-" + markers);
        } else {
          listener.ifPresent(receiver -> deliver(receiver, key, event));
        }
      }
      if (!valid) {
        listener.ifPresent(receiver -> receiver.ended(key));
      }
    }
  }

  private boolean isMarker(WatchKey key, Path name) {
    return state.equals(((Path) key.watchable()).resolve(name).getParent())
        && String.valueOf(name.getFileName()).startsWith(MARKER);
  }

  private void deliver(Listener listener, WatchKey key, WatchEvent<?> event) {
    if (!(event.context() instanceof Path name)) {
      listener.overflowed(key);
      return;
    }
    Path file = ((Path) key.watchable()).resolve(name);
    Change change = Change.FILE;
    if (event.kind().equals(ENTRY_DELETE)) {
      change = Change.LEFT;
    } else if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      change = event.kind().equals(ENTRY_CREATE) ? Change.APPEARED : Change.ATTRIBUTES;
    }
    if (change == Change.ATTRIBUTES && isRecursive()) {
      return; // Windows reports a directory as modified along with each change in it.
    }
    listener.changed(
        key,
        Optional.of(name)
            .filter(PortableFiles::isDecodable)
            .map(it -> it.toString().replace(root.getFileSystem().getSeparator(), "/")),
        change);
  }

  @Override
  public void stop() {
    synchronized (signalled) {
      stopped = true;
      signalled.notifyAll();
    }
  }

  @Override
  public void close() {
    try {
      service.close();
    } catch (IOException e) {
      // It delivers no further events in any case.
    }
  }
}
