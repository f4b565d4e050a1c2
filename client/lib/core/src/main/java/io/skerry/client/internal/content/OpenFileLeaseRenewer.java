package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.SharedThreads;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.FileLeaseInfo;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.LeaseFilesReply;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Periodically renews the leases on open files, so that the server retains unlinked files and the
/// chunks of superseded versions. Files are referenced weakly, so the lease of a leaked reader
/// lapses after garbage collection. Thread-safe.
public final class OpenFileLeaseRenewer implements AutoCloseable {
  private static final int RENEWALS_PER_TTL = 4;

  private static final int FILES_PER_REQUEST = 1_000;
  private static final int MAX_CONCURRENT_NAMESPACES = 64;

  /// Per namespace; enough to renew about 2,500 pages in time at a 280 ms round trip.
  private static final int MAX_CONCURRENT_PAGES = 16;

  /// Closes beyond this limit are not reported; their leases expire.
  private static final int MAX_CLOSED = 10_000;

  private final ContentCalls calls;
  private final Map<File, Set<OpenFile>> open = new HashMap<>();

  /// For each open file, the last closed handle of the access mode that no instance has.
  private final Map<File, OpenFile> retained = new HashMap<>();

  /// Files whose lease is registered with the server.
  private final Set<OpenFile> registered = newWeakSet();

  private final Map<String, Set<Long>> closed = new HashMap<>();

  /// Inodes of counted writers that closed since the last renewal.
  private final Map<SessionKey, List<Long>> closedWriters = new HashMap<>();

  private Optional<ScheduledThreadPoolExecutor> timer;
  private final boolean ownsTimer;
  private Optional<Future<?>> next = Optional.empty();
  private long intervalMillis = Long.MAX_VALUE;
  private boolean shutDown;

  /// Holds at most one task per open file, plus tasks that unregister writers.
  private final ExecutorService background = Timers.newPool("skerry-extents", 1, Integer.MAX_VALUE);

  /// Runs one task per namespace, so that an unresponsive metadata group does not let other leases
  /// lapse.
  private final ExecutorService renewalExecutor =
      Timers.newPool("skerry-file-leases", MAX_CONCURRENT_NAMESPACES, Integer.MAX_VALUE);

  private final Set<String> renewing = ConcurrentHashMap.newKeySet();

  /// One executor per namespace, for the same reason. Holds at most one task per page of an open
  /// file.
  private final Map<String, ExecutorService> chunkLeaseExecutors = new HashMap<>();

  private record File(String namespace, long inode) {
    static File of(OpenFile open) {
      return new File(open.path().namespace(), open.inode());
    }
  }

  private record SessionKey(String namespace, long session) {}

  /// @param shared empty to use a timer of its own
  public OpenFileLeaseRenewer(ContentCalls calls, Optional<SharedThreads> shared) {
    this.timer = shared.map(SharedThreads::timer);
    this.ownsTimer = shared.isEmpty();
    this.calls = calls;
  }

  private static Set<OpenFile> newWeakSet() {
    return Collections.newSetFromMap(new WeakHashMap<>());
  }

  /// An open file whose lease is renewed.
  public interface OpenFile {
    RemotePath path();

    long inode();

    /// Returns the handle issued on open, even if it has expired.
    ByteString handle();

    /// Returns the ID of the key that a writer encrypts with, or 0 for a reader.
    default long writeKey() {
      return 0;
    }

    /// Receives the file's state after a renewal. Calls are serialized, so blocking delays other
    /// files.
    void onRenewed(FileLeaseInfo state);
  }

  /// Starts renewing a file's lease.
  ///
  /// @param ttlMillis how long the lease lasts without renewal
  /// @param alreadyLeased whether the open request has already acquired the lease
  public synchronized void add(OpenFile file, int ttlMillis, boolean alreadyLeased) {
    if (shutDown || ttlMillis <= 0 || file.handle().isEmpty()) {
      return;
    }
    if (alreadyLeased) {
      registered.add(file);
    }
    open.computeIfAbsent(File.of(file), any -> newWeakSet()).add(file);
    long interval = Math.max(1, ttlMillis / RENEWALS_PER_TTL);
    if (interval < intervalMillis) {
      intervalMillis = interval;
      next.ifPresent(waiting -> waiting.cancel(false));
      schedule();
    }
  }

  private synchronized void schedule() {
    if (shutDown) {
      return;
    }
    if (timer.isEmpty()) {
      timer = Optional.of(Timers.newScheduler("skerry-open-files"));
    }
    next = Optional.of(timer.get().schedule(this::runRound, intervalMillis, TimeUnit.MILLISECONDS));
  }

  /// Stops renewing a file's lease.
  ///
  /// @return whether this was the client's last open handle on the file
  public synchronized boolean remove(OpenFile file) {
    if (file.handle().isEmpty()) {
      return false; // never added
    }
    Set<OpenFile> instances = open.get(File.of(file));
    boolean last = instances != null && instances.remove(file) && instances.isEmpty();
    if (last) {
      open.remove(File.of(file));
      retained.remove(File.of(file));
    } else if (instances != null
        && instances.stream().noneMatch(other -> isSameMode(other.handle(), file.handle()))) {
      retained.put(File.of(file), new RetainedHandle(file));
    }
    return last;
  }

  /// Returns this client's open instances of a file.
  public synchronized List<OpenFile> instances(String namespace, long inode) {
    return List.copyOf(open.getOrDefault(new File(namespace, inode), Set.of()));
  }

  /// A handle begins with its access mode, followed by the big-endian version of its secret.
  private static boolean isSameMode(ByteString first, ByteString second) {
    return first.startsWith(second.substring(0, 1));
  }

  /// Returns this client's newest handle for the file and access mode of a reference with a handle;
  /// empty if there is none.
  public synchronized ByteString newestHandle(FileRef reference) {
    File file = new File(reference.getNamespace(), reference.getBase());
    return Stream.concat(
            open.getOrDefault(file, Set.of()).stream(), Stream.ofNullable(retained.get(file)))
        .map(OpenFile::handle)
        .filter(handle -> isSameMode(handle, reference.getHandle()))
        .max(ByteString.unsignedLexicographicalComparator())
        .orElse(ByteString.EMPTY);
  }

  /// Like [#remove], and releases the lease if it is registered with the server.
  public synchronized void release(OpenFile file) {
    boolean alreadyLeased = registered.remove(file);
    if (remove(file) && alreadyLeased) {
      reportClosed(file);
    }
  }

  /// Releases the file's lease with the next renewal.
  public synchronized void reportClosed(OpenFile file) {
    Set<Long> inodes =
        closed.computeIfAbsent(file.path().namespace(), any -> new LinkedHashSet<>());
    if (inodes.size() < MAX_CLOSED) {
      inodes.add(file.inode());
    }
  }

  /// Queues the close of a writer that `session` has counted.
  public synchronized void unregisterWriter(OpenFile file, long session) {
    closedWriters
        .computeIfAbsent(new SessionKey(file.path().namespace(), session), any -> new ArrayList<>())
        .add(file.inode());
  }

  private synchronized void unregisterClosedWriters() {
    closedWriters.forEach(
        (sessionKey, inodes) -> runInBackground(() -> unregisterWriter(sessionKey, inodes)));
    closedWriters.clear();
  }

  private void unregisterWriter(SessionKey sessionKey, List<Long> inodes) {
    for (int from = 0; from < inodes.size(); from += FILES_PER_REQUEST) {
      List<Long> batch = inodes.subList(from, Math.min(from + FILES_PER_REQUEST, inodes.size()));
      try {
        calls.closeForWrite(sessionKey.namespace(), sessionKey.session(), batch);
      } catch (SkerryException e) {
        // Not retried: a double decrement would revoke another writer. The count ends with the
        // session.
      }
    }
  }

  private void runRound() {
    try {
      renewAll();
      unregisterClosedWriters();
    } catch (RuntimeException e) {
      reportUnexpected(e);
    } finally {
      schedule();
    }
  }

  /// Reports a programming error.
  private synchronized void reportUnexpected(RuntimeException e) {
    if (!shutDown) { // failures are expected during shutdown
      Timers.report(e);
    }
  }

  private void renewAll() {
    Map<String, List<OpenFile>> byNamespace = new HashMap<>();
    Set<String> busy = Set.copyOf(renewing);
    Map<String, Set<Long>> released;
    synchronized (this) {
      released = new HashMap<>(closed);
      released.keySet().removeAll(busy);
      closed.keySet().retainAll(busy);
      released.keySet().forEach(namespace -> byNamespace.put(namespace, new ArrayList<>()));
      open.values().removeIf(Set::isEmpty); // their readers were garbage-collected
      for (Set<OpenFile> instances : open.values()) {
        for (OpenFile file : instances) {
          String namespace = file.path().namespace();
          byNamespace.computeIfAbsent(namespace, any -> new ArrayList<>()).add(file);
          Set<Long> reopened = released.get(namespace);
          if (reopened != null) {
            reopened.remove(file.inode());
          }
        }
      }
      retained.keySet().retainAll(open.keySet());
      retained.forEach((file, handle) ->
          byNamespace.computeIfAbsent(file.namespace(), any -> new ArrayList<>()).add(handle));
      chunkLeaseExecutors.keySet().retainAll(byNamespace.keySet()); // idle threads time out
    }
    byNamespace.keySet().removeAll(busy);
    byNamespace.forEach((namespace, files) ->
        startRenewal(namespace, files, released.getOrDefault(namespace, Set.of())));
  }

  private void startRenewal(String namespace, List<OpenFile> files, Set<Long> released) {
    renewing.add(namespace);
    Timers.executeOrRunInline(
        renewalExecutor,
        () -> {
          try {
            renew(namespace, files, released);
          } catch (RuntimeException e) {
            reportUnexpected(e);
          } finally {
            renewing.remove(namespace);
          }
        });
  }

  private void renew(String namespace, List<OpenFile> files, Set<Long> released) {
    List<Long> remaining = new ArrayList<>(released);
    for (int from = 0; from < files.size() || !remaining.isEmpty(); from += FILES_PER_REQUEST) {
      List<OpenFile> batch =
          files.subList(
              Math.min(from, files.size()), Math.min(from + FILES_PER_REQUEST, files.size()));
      List<Long> releasedBatch =
          remaining.subList(0, Math.min(FILES_PER_REQUEST, remaining.size()));
      try {
        renew(namespace, batch, releasedBatch);
      } catch (SkerryException e) {
        return; // the next round runs before the leases expire
      }
      releasedBatch.clear();
    }
  }

  private void renew(String namespace, List<OpenFile> files, List<Long> released)
      throws SkerryException {
    LeaseFilesReply reply = calls.renewFileLeases(namespace, files, released);
    for (int i = 0; i < Math.min(files.size(), reply.getFilesCount()); i++) {
      synchronized (this) {
        registered.add(files.get(i));
      }
      files.get(i).onRenewed(reply.getFiles(i));
    }
  }

  /// Runs a task in the background, where it cannot delay renewals.
  public synchronized void runInBackground(Runnable task) {
    if (!shutDown) {
      background.execute(task);
    }
  }

  /// Runs a chunk lease request in the background, concurrently with others.
  public void submitChunkLease(OpenFile file, Runnable call) {
    ExecutorService threads;
    synchronized (this) {
      if (shutDown) {
        return;
      }
      threads =
          chunkLeaseExecutors.computeIfAbsent(
              file.path().namespace(),
              any ->
                  Timers.newPool("skerry-chunk-leases", MAX_CONCURRENT_PAGES, Integer.MAX_VALUE));
    }
    Timers.executeOrRunInline(threads, call);
  }

  /// A request that presents the handle of an open file.
  public interface HandleCall<T> {
    T run() throws SkerryException;
  }

  /// Runs a request, and repeats it after a renewal if it is denied although the path names an open
  /// file. A handle confers nothing while its lease has lapsed, as it may have just after an
  /// outage.
  public <T> T callWithLease(RemotePath path, HandleCall<T> call) throws SkerryException {
    try {
      return call.run();
    } catch (SkerryException e) {
      Optional<OpenFile> file =
          path.inodeId().flatMap(inode -> find(new File(path.namespace(), inode)));
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED || file.isEmpty()) {
        throw e;
      }
      FileLeaseInfo unused = renew(file.get());
      return call.run();
    }
  }

  private synchronized Optional<OpenFile> find(File file) {
    return open.getOrDefault(file, Set.of()).stream().findAny();
  }

  /// Renews one file's lease synchronously.
  public FileLeaseInfo renew(OpenFile file) throws SkerryException {
    LeaseFilesReply reply =
        calls.renewFileLeases(file.path().namespace(), List.of(file), List.of());
    return reply.getFilesCount() == 1 ? reply.getFiles(0) : FileLeaseInfo.getDefaultInstance();
  }

  @Override
  public synchronized void close() {
    shutDown = true;
    next.ifPresent(waiting -> waiting.cancel(false));
    if (ownsTimer) {
      timer.ifPresent(ScheduledThreadPoolExecutor::shutdownNow);
    }
    renewalExecutor.shutdownNow();
    background.shutdownNow();
    chunkLeaseExecutors.values().forEach(ExecutorService::shutdownNow);
    open.clear();
  }
}
