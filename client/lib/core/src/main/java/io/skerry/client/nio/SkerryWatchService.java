package io.skerry.client.nio;

import io.skerry.client.ChangeFeed;
import io.skerry.client.FileStatus;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.NotDirectoryException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A watch service backed by change feeds. All watched directories of a namespace share one thread
/// and one feed; each recursive watch has its own.
final class SkerryWatchService implements WatchService, Closeable {
  /// Name of `com.sun.nio.file.ExtendedWatchEventModifier.FILE_TREE`. Matched by name because its
  /// module may be absent.
  private static final String FILE_TREE = "FILE_TREE";

  /// Names of `com.sun.nio.file.SensitivityWatchEventModifier`. Ignored, as they apply only to
  /// polling implementations.
  private static final Set<String> SENSITIVITIES = Set.of("HIGH", "MEDIUM", "LOW");

  private final SkerryFileSystem fileSystem;
  private final BlockingDeque<SkerryWatchKey> signalled = new LinkedBlockingDeque<>();
  private final Map<String, WatchReader> readers = new HashMap<>();

  /// Sentinel that wakes blocked threads when the service is closed.
  private final SkerryWatchKey closeSentinel;

  private volatile boolean closed;

  SkerryWatchService(SkerryFileSystem fileSystem) {
    this.fileSystem = fileSystem;
    this.closeSentinel =
        new SkerryWatchKey(this, SkerryPath.parse(fileSystem, "/"), 0, /* recursive= */ false);
  }

  SkerryFileSystem fileSystem() {
    return fileSystem;
  }

  SkerryWatchKey register(
      SkerryPath path, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers)
      throws IOException {
    Set<WatchEvent.Kind<?>> kinds = kinds(events);
    boolean recursive = isRecursive(modifiers);
    String clientPath = path.clientPath();
    try {
      FileStatus directory = fileSystem.files().stat(clientPath, LinkPolicy.FOLLOW);
      if (!directory.isDirectory()) {
        throw new NotDirectoryException(path.toString());
      }
      return register(
          new SkerryWatchKey(this, path, directory.inode(), recursive), kinds, clientPath);
    } catch (SkerryException e) {
      throw NioExceptions.of(e, path);
    }
  }

  private synchronized SkerryWatchKey register(
      SkerryWatchKey key, Set<WatchEvent.Kind<?>> kinds, String clientPath) throws SkerryException {
    requireOpen();
    String namespace = clientPath.split("/", 3)[1];
    if (namespace.isEmpty()) {
      throw new SkerryException(
          ErrorCode.NOT_SUPPORTED, clientPath, "the list of namespaces cannot be watched");
    }
    String watched = key.isRecursive() ? clientPath : "/" + namespace;
    // Get the current feed position. This also checks that the caller may list the directory.
    long since;
    try (ChangeFeed feed = fileSystem.files().watch(clientPath)) {
      since = feed.sequence();
    }
    @Nullable WatchReader reader = readers.get(readerKey(key, watched));
    if (reader == null || reader.isTerminated()) {
      reader = new WatchReader(this, fileSystem.files().watch(watched), watched);
      readers.put(readerKey(key, watched), reader);
      reader.start();
    }
    return reader.add(key, kinds, since);
  }

  /// The key of a recursive watch includes the inode, because the path may later refer to another
  /// directory.
  private static String readerKey(SkerryWatchKey key, String watched) {
    return key.isRecursive() ? watched + "/" + key.inode() : watched;
  }

  private static Set<WatchEvent.Kind<?>> kinds(WatchEvent.Kind<?>... events) {
    Set<WatchEvent.Kind<?>> kinds = new LinkedHashSet<>(List.of(events));
    Set<WatchEvent.Kind<?>> supported =
        Set.of(
            StandardWatchEventKinds.ENTRY_CREATE,
            StandardWatchEventKinds.ENTRY_DELETE,
            StandardWatchEventKinds.ENTRY_MODIFY,
            StandardWatchEventKinds.OVERFLOW);
    if (!supported.containsAll(kinds)) {
      throw new UnsupportedOperationException("unsupported event kind in " + kinds);
    }
    kinds.remove(StandardWatchEventKinds.OVERFLOW);
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("no events to register for");
    }
    return kinds;
  }

  private static boolean isRecursive(WatchEvent.Modifier... modifiers) {
    boolean recursive = false;
    for (WatchEvent.Modifier modifier : modifiers) {
      if (modifier.name().equals(FILE_TREE)) {
        recursive = true;
      } else if (!SENSITIVITIES.contains(modifier.name())) {
        throw new UnsupportedOperationException("unsupported modifier " + modifier.name());
      }
    }
    return recursive;
  }

  private void requireOpen() {
    if (closed) {
      throw new ClosedWatchServiceException();
    }
  }

  /// Closes the readers that no longer have a valid key.
  synchronized void closeUnusedReaders() {
    List<WatchReader> idle = readers.values().stream().filter(it -> !it.hasValidKeys()).toList();
    idle.forEach(WatchReader::close);
    readers.values().removeAll(idle);
  }

  /// Queues a key that has new events.
  void signal(SkerryWatchKey key) {
    signalled.offer(key);
  }

  @Override
  public @Nullable WatchKey poll() {
    requireOpen();
    return checkKey(signalled.poll());
  }

  @Override
  public @Nullable WatchKey poll(long timeout, TimeUnit unit) throws InterruptedException {
    requireOpen();
    return checkKey(signalled.poll(timeout, unit));
  }

  @Override
  public WatchKey take() throws InterruptedException {
    requireOpen();
    SkerryWatchKey key = signalled.take();
    return Optional.ofNullable(checkKey(key)).orElseThrow(ClosedWatchServiceException::new);
  }

  private @Nullable SkerryWatchKey checkKey(@Nullable SkerryWatchKey key) {
    if (key == closeSentinel) {
      signalled.offer(closeSentinel); // wake the next blocked thread
    }
    requireOpen();
    return key;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      readers.values().forEach(WatchReader::close);
      readers.clear();
    }
    signalled.clear();
    signalled.offer(closeSentinel);
    fileSystem.unregister(this);
  }
}
