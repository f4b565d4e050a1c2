package io.skerry.client.nio;

import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.Watchable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A watched directory and its pending events. The key is signalled from its first event until it
/// is reset.
final class SkerryWatchKey implements WatchKey {
  /// Maximum number of pending events. Beyond this the key reports OVERFLOW, like the JDK's
  /// implementation.
  static final int MAX_EVENTS = 512;

  private final SkerryWatchService service;
  private final SkerryPath directory;
  private final long inode;
  private final boolean recursive;
  private Set<WatchEvent.Kind<?>> kinds = Set.of();
  private List<Event> events = new ArrayList<>();
  private long startSequence;
  private boolean signalled;
  private volatile boolean valid = true;

  /// @param recursive whether to watch the whole subtree instead of only the directory's entries
  SkerryWatchKey(SkerryWatchService service, SkerryPath directory, long inode, boolean recursive) {
    this.service = service;
    this.directory = directory;
    this.inode = inode;
    this.recursive = recursive;
  }

  /// An event with a repeat count, which is modified only under the key's lock.
  private static final class Event implements WatchEvent<Path> {
    private final Kind<?> kind;
    private final @Nullable Path context;
    private volatile int count = 1;

    Event(Kind<?> kind, @Nullable Path context) {
      this.kind = kind;
      this.context = context;
    }

    @Override
    // OVERFLOW, the only kind that is not Kind<Path>, has a null context
    @SuppressWarnings("unchecked")
    public Kind<Path> kind() {
      return (Kind<Path>) kind;
    }

    @Override
    public int count() {
      return count;
    }

    @Override
    public @Nullable Path context() {
      return context;
    }
  }

  long inode() {
    return inode;
  }

  boolean isRecursive() {
    return recursive;
  }

  SkerryPath directory() {
    return directory;
  }

  /// Sets or replaces the event kinds to report.
  ///
  /// @param from only events with a higher sequence number are reported; applies to the first
  ///   registration only
  synchronized void subscribe(Set<WatchEvent.Kind<?>> newKinds, long from) {
    startSequence = kinds.isEmpty() ? from : startSequence;
    kinds = Set.copyOf(newKinds);
  }

  /// Queues an event if it matches the registration.
  synchronized void post(WatchEvent.Kind<?> kind, Path context, long sequence) {
    if (valid && sequence > startSequence && kinds.contains(kind)) {
      add(kind, context);
    }
  }

  /// Reports that events may have been lost.
  synchronized void overflow() {
    startSequence = 0; // sequence numbers go back when a cluster is restored
    if (valid) {
      events.clear();
      add(StandardWatchEventKinds.OVERFLOW, null);
    }
  }

  private void add(WatchEvent.Kind<?> kind, @Nullable Path context) {
    if (!coalesce(kind, context)) {
      if (events.size() >= MAX_EVENTS) {
        events.clear();
        events.add(new Event(StandardWatchEventKinds.OVERFLOW, null));
      } else if (events.isEmpty() || !events.get(0).kind.equals(StandardWatchEventKinds.OVERFLOW)) {
        events.add(new Event(kind, context));
      }
    }
    signal();
  }

  /// Increments the count of the latest event for this path if it has the same kind, and returns
  /// whether it did.
  @SuppressWarnings("NonAtomicVolatileUpdate") // under the key's lock
  private boolean coalesce(WatchEvent.Kind<?> kind, @Nullable Path context) {
    for (int i = events.size() - 1; i >= 0; i--) {
      Event last = events.get(i);
      if (Objects.equals(last.context, context)) {
        if (last.kind.equals(kind)) {
          last.count++;
          return true;
        }
        return false;
      }
    }
    return false;
  }

  private void signal() {
    if (!signalled) {
      signalled = true;
      service.signal(this);
    }
  }

  /// Invalidates and signals the key after the directory is deleted or becomes inaccessible.
  synchronized void invalidate() {
    if (valid) {
      valid = false;
      signal();
    }
  }

  @Override
  public boolean isValid() {
    return valid;
  }

  @Override
  public synchronized List<WatchEvent<?>> pollEvents() {
    List<WatchEvent<?>> drained = List.copyOf(events);
    events = new ArrayList<>();
    return drained;
  }

  @Override
  public synchronized boolean reset() {
    if (signalled && valid) {
      signalled = false;
      if (!events.isEmpty()) {
        signal();
      }
    }
    return valid;
  }

  @Override
  public void cancel() {
    valid = false;
    service.closeUnusedReaders();
  }

  @Override
  public Watchable watchable() {
    return directory;
  }
}
