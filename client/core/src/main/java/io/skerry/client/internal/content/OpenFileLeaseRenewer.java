package io.skerry.client.internal.content;

import com.google.protobuf.ByteString;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.time.Timers;
import io.skerry.proto.rpc.HeldFile;
import io.skerry.proto.rpc.HoldFilesReply;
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

/// Periodically renews the leases on open files, so that the server retains unlinked files and the
/// chunks of superseded versions. Files are referenced weakly, so the lease of a leaked reader
/// lapses after garbage collection. Thread-safe.
public final class OpenFileLeaseRenewer implements AutoCloseable {
  private static final int TIMES = 4;

  private static final int FILES_AT_ONCE = 1_000;
  private static final int NAMESPACES_AT_ONCE = 64;

  /// Per namespace; enough to renew about 2,500 pages in time at a 280 ms round trip.
  private static final int PAGES_AT_ONCE = 16;

  /// Closes beyond this limit are not reported; their leases expire.
  private static final int MAX_CLOSED = 10_000;

  private final ContentCalls calls;
  private final Map<File, Set<Open>> open = new HashMap<>();

  /// Files whose lease is registered with the server.
  private final Set<Open> told = weak();

  private final Map<String, Set<Long>> closed = new HashMap<>();

  /// Inodes of counted writers that closed since the last renewal.
  private final Map<Counter, List<Long>> written = new HashMap<>();

  private Optional<ScheduledThreadPoolExecutor> teller = Optional.empty();
  private Optional<Future<?>> next = Optional.empty();
  private long pauseMillis = Long.MAX_VALUE;
  private boolean ended;

  /// Holds at most one task per open file, plus tasks that unregister writers.
  private final ExecutorService later = Timers.daemons("skerry-extents", 1, Integer.MAX_VALUE);

  /// Runs one task per namespace, so that an unresponsive metadata group does not let other leases
  /// lapse.
  private final ExecutorService tellers =
      Timers.daemons("skerry-file-leases", NAMESPACES_AT_ONCE, Integer.MAX_VALUE);

  private final Set<String> beingTold = ConcurrentHashMap.newKeySet();

  /// One executor per namespace, for the same reason. Holds at most one task per page of an open
  /// file.
  private final Map<String, ExecutorService> chunkHolders = new HashMap<>();

  private record File(String namespace, long inode) {
    static File of(Open open) {
      return new File(open.path().namespace(), open.inode());
    }
  }

  private record Counter(String namespace, long session) {}

  public OpenFileLeaseRenewer(ContentCalls calls) {
    this.calls = calls;
  }

  private static Set<Open> weak() {
    return Collections.newSetFromMap(new WeakHashMap<>());
  }

  /// An open file whose lease is renewed.
  public interface Open {
    RemotePath path();

    long inode();

    /// Returns the handle issued on open, even if it has expired.
    ByteString handle();

    /// Receives the file's state after a renewal. Calls are serialized, so blocking delays other
    /// files.
    void told(HeldFile held);
  }

  /// Starts renewing a file's lease.
  ///
  /// @param ttlMillis how long the lease lasts without renewal
  /// @param alreadyLeased whether the open request has already acquired the lease
  public synchronized void add(Open file, int holdMillis, boolean heard) {
    if (ended || holdMillis <= 0 || file.handle().isEmpty()) {
      return;
    }
    if (heard) {
      told.add(file);
    }
    open.computeIfAbsent(File.of(file), any -> weak()).add(file);
    long pause = Math.max(1, holdMillis / TIMES);
    if (pause < pauseMillis) {
      pauseMillis = pause;
      next.ifPresent(waiting -> waiting.cancel(false));
      schedule();
    }
  }

  private synchronized void schedule() {
    if (ended) {
      return;
    }
    if (teller.isEmpty()) {
      teller = Optional.of(Timers.daemon("skerry-open-files"));
    }
    next = Optional.of(teller.get().schedule(this::tellAll, pauseMillis, TimeUnit.MILLISECONDS));
  }

  /// Stops renewing a file's lease.
  ///
  /// @return whether this was the client's last open handle on the file
  public synchronized boolean remove(Open file) {
    if (file.handle().isEmpty()) {
      return false; // never added
    }
    Set<Open> same = open.get(File.of(file));
    boolean last = same != null && same.remove(file) && same.isEmpty();
    if (last) {
      open.remove(File.of(file));
    }
    return last;
  }

  /// Like [#remove], and releases the lease if it is registered with the server.
  public synchronized void forget(Open file) {
    boolean heard = told.remove(file);
    if (remove(file) && heard) {
      tellClosed(file);
    }
  }

  /// Releases the file's lease with the next renewal.
  public synchronized void tellClosed(Open file) {
    Set<Long> inodes =
        closed.computeIfAbsent(file.path().namespace(), any -> new LinkedHashSet<>());
    if (inodes.size() < MAX_CLOSED) {
      inodes.add(file.inode());
    }
  }

  /// Queues the close of a writer that `session` has counted.
  public synchronized void takeBack(Open file, long session) {
    written
        .computeIfAbsent(new Counter(file.path().namespace(), session), any -> new ArrayList<>())
        .add(file.inode());
  }

  private synchronized void takeAllBack() {
    written.forEach((counter, inodes) -> later(() -> takeBack(counter, inodes)));
    written.clear();
  }

  private void takeBack(Counter counter, List<Long> inodes) {
    for (int from = 0; from < inodes.size(); from += FILES_AT_ONCE) {
      List<Long> some = inodes.subList(from, Math.min(from + FILES_AT_ONCE, inodes.size()));
      try {
        calls.closeForWrite(counter.namespace(), counter.session(), some);
      } catch (SkerryException e) {
        // Not retried: a double decrement would revoke another writer. The count ends with the
        // session.
      }
    }
  }

  private void tellAll() {
    try {
      tellEach();
      takeAllBack();
    } catch (RuntimeException e) {
      unforeseen(e);
    } finally {
      schedule();
    }
  }

  /// Reports a programming error.
  private synchronized void unforeseen(RuntimeException e) {
    if (!ended) { // failures are expected during shutdown
      Timers.report(e);
    }
  }

  private void tellEach() {
    Map<String, List<Open>> byNamespace = new HashMap<>();
    Set<String> busy = Set.copyOf(beingTold);
    Map<String, Set<Long>> gone;
    synchronized (this) {
      gone = new HashMap<>(closed);
      gone.keySet().removeAll(busy);
      closed.keySet().retainAll(busy);
      gone.keySet().forEach(namespace -> byNamespace.put(namespace, new ArrayList<>()));
      open.values().removeIf(Set::isEmpty); // their readers were garbage-collected
      for (Set<Open> same : open.values()) {
        for (Open file : same) {
          String namespace = file.path().namespace();
          byNamespace.computeIfAbsent(namespace, any -> new ArrayList<>()).add(file);
          Set<Long> reopened = gone.get(namespace);
          if (reopened != null) {
            reopened.remove(file.inode());
          }
        }
      }
      chunkHolders.keySet().retainAll(byNamespace.keySet()); // idle threads time out
    }
    byNamespace.keySet().removeAll(busy);
    byNamespace.forEach(
        (namespace, files) ->
            beginToTell(namespace, files, gone.getOrDefault(namespace, Set.of())));
  }

  private void beginToTell(String namespace, List<Open> files, Set<Long> gone) {
    beingTold.add(namespace);
    Timers.runSomehow(
        tellers,
        () -> {
          try {
            tell(namespace, files, gone);
          } catch (RuntimeException e) {
            unforeseen(e);
          } finally {
            beingTold.remove(namespace);
          }
        });
  }

  private void tell(String namespace, List<Open> files, Set<Long> gone) {
    List<Long> left = new ArrayList<>(gone);
    for (int from = 0; from < files.size() || !left.isEmpty(); from += FILES_AT_ONCE) {
      List<Open> some =
          files.subList(Math.min(from, files.size()), Math.min(from + FILES_AT_ONCE, files.size()));
      List<Long> done = left.subList(0, Math.min(FILES_AT_ONCE, left.size()));
      try {
        tell(namespace, some, done);
      } catch (SkerryException e) {
        return; // the next round runs before the leases expire
      }
      done.clear();
    }
  }

  private void tell(String namespace, List<Open> files, List<Long> gone) throws SkerryException {
    List<ByteString> handles = files.stream().map(Open::handle).toList();
    HoldFilesReply reply = calls.hold(namespace, handles, gone);
    for (int i = 0; i < Math.min(files.size(), reply.getFilesCount()); i++) {
      synchronized (this) {
        told.add(files.get(i));
      }
      files.get(i).told(reply.getFiles(i));
    }
  }

  /// Runs a task in the background, where it cannot delay renewals.
  public synchronized void later(Runnable task) {
    if (!ended) {
      later.execute(task);
    }
  }

  /// Runs a chunk lease request in the background, concurrently with others.
  public void holdChunks(Open file, Runnable call) {
    ExecutorService threads;
    synchronized (this) {
      if (ended) {
        return;
      }
      threads =
          chunkHolders.computeIfAbsent(
              file.path().namespace(),
              any -> Timers.daemons("skerry-chunk-leases", PAGES_AT_ONCE, Integer.MAX_VALUE));
    }
    Timers.runSomehow(threads, call);
  }

  /// Renews one file's lease synchronously.
  public HeldFile tell(Open file) throws SkerryException {
    HoldFilesReply reply = calls.hold(file.path().namespace(), List.of(file.handle()), List.of());
    return reply.getFilesCount() == 1 ? reply.getFiles(0) : HeldFile.getDefaultInstance();
  }

  @Override
  public synchronized void close() {
    ended = true;
    teller.ifPresent(ScheduledThreadPoolExecutor::shutdownNow);
    tellers.shutdownNow();
    later.shutdownNow();
    chunkHolders.values().forEach(ExecutorService::shutdownNow);
    open.clear();
  }
}
