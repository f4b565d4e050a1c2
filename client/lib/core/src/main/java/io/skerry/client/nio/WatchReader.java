package io.skerry.client.nio;

import io.skerry.client.ChangeEvent;
import io.skerry.client.ChangeFeed;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/// A thread that reads one change feed and dispatches its events to watch keys.
final class WatchReader {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

  /// Delay before retrying after a timeout or an unexpected error.
  private static final long RETRY_DELAY_MILLIS = 500;

  private final SkerryWatchService service;
  private final String watched;
  private final List<SkerryWatchKey> keys = new CopyOnWriteArrayList<>();
  private volatile ChangeFeed feed;
  private volatile boolean closed;
  private volatile boolean terminated;

  /// @param watched root of the feed: a namespace, or the directory of a recursive watch
  WatchReader(SkerryWatchService service, ChangeFeed feed, String watched) {
    this.service = service;
    this.feed = feed;
    this.watched = watched;
  }

  void start() {
    Thread thread = new Thread(this::run, "skerry-watch " + watched);
    thread.setDaemon(true);
    thread.start();
  }

  /// Returns whether the thread has exited.
  boolean isTerminated() {
    return terminated;
  }

  boolean hasValidKeys() {
    return keys.stream().anyMatch(SkerryWatchKey::isValid);
  }

  /// Registers a key. If the directory already has a valid key, updates and returns that one
  /// instead.
  SkerryWatchKey add(SkerryWatchKey newKey, Set<WatchEvent.Kind<?>> kinds, long since) {
    keys.removeIf(key -> !key.isValid());
    for (SkerryWatchKey key : keys) {
      if (key.inode() == newKey.inode()) {
        key.subscribe(kinds, since);
        return key;
      }
    }
    newKey.subscribe(kinds, since);
    keys.add(newKey);
    return newKey;
  }

  private void run() {
    try {
      while (!closed) {
        step();
      }
    } catch (InterruptedException | IllegalStateException e) {
      // The service is closed.
    } finally {
      terminated = true;
      keys.forEach(SkerryWatchKey::invalidate);
      feed.close();
    }
  }

  private void step() throws InterruptedException {
    try {
      poll();
    } catch (SkerryException e) {
      switch (e.errorCode()) {
        case STALE, NOT_FOUND, NOT_A_DIRECTORY, PERMISSION_DENIED -> closed = true;
        case MOVED -> {
          keys.forEach(SkerryWatchKey::overflow);
          closed = true;
        }
        default -> Thread.sleep(RETRY_DELAY_MILLIS);
      }
    }
  }

  private void poll() throws SkerryException, InterruptedException {
    try {
      feed.next(POLL_TIMEOUT).forEach(this::dispatch);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.CURSOR_EXPIRED) {
        throw e;
      }
      reopenFeed();
    }
  }

  /// Reopens the feed at its current position and reports OVERFLOW. Stops if the root of a
  /// recursive watch has been replaced in the meantime.
  private void reopenFeed() throws SkerryException {
    FileSystem files = service.fileSystem().files();
    long currentInode = files.stat(watched, LinkPolicy.FOLLOW).inode();
    ChangeFeed newFeed = files.watch(watched);
    feed.close();
    feed = newFeed;
    keys.forEach(SkerryWatchKey::overflow);
    if (keys.stream().anyMatch(key -> key.isRecursive() && key.inode() != currentInode)) {
      closed = true;
    }
  }

  private void dispatch(ChangeEvent event) {
    keys.forEach(key -> dispatch(key, event));
    if (event.kind() == ChangeEvent.Kind.REMOVED && event.subject().type() == FileType.DIRECTORY) {
      keys.forEach(key -> invalidateIfRemoved(key, event));
    }
  }

  private void dispatch(SkerryWatchKey key, ChangeEvent event) {
    Optional<Entry> source =
        event
            .from()
            .filter(from -> event.kind() == ChangeEvent.Kind.MOVED)
            .map(from -> new Entry(from.path(), from.parent(), event.sequence()));
    source.ifPresent(from -> dispatch(key, from, StandardWatchEventKinds.ENTRY_DELETE));
    WatchEvent.Kind<?> kind =
        switch (event.kind()) {
          case CREATED, LINKED, MOVED, EXCHANGED -> StandardWatchEventKinds.ENTRY_CREATE;
          case REMOVED -> StandardWatchEventKinds.ENTRY_DELETE;
          case CONTENT, ATTRIBUTES -> StandardWatchEventKinds.ENTRY_MODIFY;
        };
    Entry entry = new Entry(event.path(), event.subject().parent(), event.sequence());
    if (!event.replaced()) {
      dispatch(key, entry, kind);
    }
    // A local file cannot be created with its data, so some watchers wait for a modification.
    boolean created =
        event.kind() == ChangeEvent.Kind.CREATED || source.filter(Entry::isTemporary).isPresent();
    if (created && event.subject().type() == FileType.REGULAR && event.subject().size() > 0) {
      dispatch(key, entry, StandardWatchEventKinds.ENTRY_MODIFY);
    }
  }

  private record Entry(String path, long parent, long sequence) {
    String name() {
      return path.substring(path.lastIndexOf('/') + 1);
    }

    /// Returns whether this provider created the entry while it replaced a file.
    boolean isTemporary() {
      return name().startsWith(Transfer.TEMPORARY_PREFIX);
    }
  }

  private void dispatch(SkerryWatchKey key, Entry entry, WatchEvent.Kind<?> kind) {
    if (entry.path().length() <= watched.length()) {
      return; // the directory itself
    }
    if (entry.isTemporary()) {
      return;
    }
    if (key.isRecursive()) {
      String relativePath = entry.path().substring(watched.length() + 1);
      key.post(kind, SkerryPath.parse(service.fileSystem(), relativePath), entry.sequence());
    } else if (key.inode() == entry.parent()) {
      key.post(kind, SkerryPath.parse(service.fileSystem(), entry.name()), entry.sequence());
    }
  }

  /// Invalidates the key if its directory, or an ancestor, was removed.
  private void invalidateIfRemoved(SkerryWatchKey key, ChangeEvent event) {
    if (key.inode() == event.subject().inode()) {
      key.invalidate();
    } else if (key.directory().toAbsolutePath().toString().startsWith(event.path() + "/")) {
      try {
        service.fileSystem().files().stat(InodePath.of(watched, key.inode()));
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.STALE || e.errorCode() == ErrorCode.NOT_FOUND) {
          key.invalidate();
        }
      }
    }
  }

  void close() {
    closed = true;
    feed.close();
  }
}
