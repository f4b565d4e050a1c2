package io.skerry.client.nio;

import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.Watchable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One watched directory: what has happened in it since its events were taken last. It is in the
/// queue of its service from its first event until it is reset.
final class SkerryWatchKey implements WatchKey {
  /// Events that are kept; beyond that a program must look for itself, as with the JDK's own.
  static final int MAX_EVENTS = 512;

  private final SkerryWatchService service;
  private final SkerryPath directory;
  private final long inode;
  private final boolean tree;
  private Set<WatchEvent.Kind<?>> kinds = Set.of();
  private List<Happened> events = new ArrayList<>();
  private long since;
  private boolean signalled;
  private volatile boolean valid = true;

  /// @param tree whether everything below counts, not only the directory's entries
  SkerryWatchKey(SkerryWatchService service, SkerryPath directory, long inode, boolean tree) {
    this.service = service;
    this.directory = directory;
    this.inode = inode;
    this.tree = tree;
  }

  /// One or several equal events. Only the key's lock changes the count.
  private static final class Happened implements WatchEvent<Path> {
    private final Kind<?> kind;
    private final @Nullable Path context;
    private volatile int count = 1;

    Happened(Kind<?> kind, @Nullable Path context) {
      this.kind = kind;
      this.context = context;
    }

    boolean like(Kind<?> otherKind, @Nullable Path otherContext) {
      return kind.equals(otherKind) && about(otherContext);
    }

    boolean about(@Nullable Path other) {
      return context == null ? other == null : context.equals(other);
    }

    @Override
    @SuppressWarnings("unchecked") // an overflow, the only one without a path, has no context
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

  boolean tree() {
    return tree;
  }

  SkerryPath directory() {
    return directory;
  }

  /// Says, perhaps anew, what is of interest.
  ///
  /// @param from number of the event behind which it counts
  synchronized void want(Set<WatchEvent.Kind<?>> wanted, long from) {
    since = kinds.isEmpty() ? from : since;
    kinds = Set.copyOf(wanted);
  }

  /// Something has happened in the directory.
  synchronized void tell(WatchEvent.Kind<?> kind, Path context, long number) {
    if (valid && number > since && kinds.contains(kind)) {
      add(kind, context);
    }
  }

  /// Nobody knows what has happened.
  synchronized void overflow() {
    since = 0; // a restored cluster counts from an earlier number
    if (valid) {
      events.clear();
      add(StandardWatchEventKinds.OVERFLOW, null);
    }
  }

  private void add(WatchEvent.Kind<?> kind, @Nullable Path context) {
    if (!repeated(kind, context)) {
      if (events.size() >= MAX_EVENTS) {
        events.clear();
        events.add(new Happened(StandardWatchEventKinds.OVERFLOW, null));
      } else if (events.isEmpty() || !events.get(0).kind.equals(StandardWatchEventKinds.OVERFLOW)) {
        events.add(new Happened(kind, context));
      }
    }
    signal();
  }

  /// Counts an event that is like the last one about the same name.
  @SuppressWarnings("NonAtomicVolatileUpdate") // under the key's lock
  private boolean repeated(WatchEvent.Kind<?> kind, @Nullable Path context) {
    for (int i = events.size() - 1; i >= 0; i--) {
      Happened last = events.get(i);
      if (last.about(context)) {
        if (last.like(kind, context)) {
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

  /// The directory is gone, or out of reach: who waits for it hears of it.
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
    List<WatchEvent<?>> taken = List.copyOf(events);
    events = new ArrayList<>();
    return taken;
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
    service.endUnwanted();
  }

  @Override
  public Watchable watchable() {
    return directory;
  }
}
