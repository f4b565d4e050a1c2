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

/// Tells the service again and again which files this client has open, so that it keeps what they
/// need: files whose last name is gone, and chunks of versions that are gone. Holds only weakly
/// what it tells of: a file that nobody closes is forgotten with its reader.
public final class OpenFileLeaseRenewer implements AutoCloseable {
  /// So often within the time that the service keeps what it is not told again.
  private static final int TIMES = 4;

  private static final int FILES_AT_ONCE = 1_000;
  private static final int NAMESPACES_AT_ONCE = 64;

  /// Of a namespace: at 280 ms they hold some 2,500 pages in time.
  private static final int PAGES_AT_ONCE = 16;

  /// What is closed and not told ends by itself.
  private static final int MAX_CLOSED = 10_000;

  private final ContentCalls calls;
  private final Map<File, Set<Open>> open = new HashMap<>();

  /// Those that the service has heard of.
  private final Set<Open> told = weak();

  private final Map<String, Set<Long>> closed = new HashMap<>();

  /// Inodes of writers that have ended since the last telling, and whose opens were counted.
  private final Map<Counter, List<Long>> written = new HashMap<>();

  private Optional<ScheduledThreadPoolExecutor> teller = Optional.empty();
  private Optional<Future<?>> next = Optional.empty();
  private long pauseMillis = Long.MAX_VALUE;
  private boolean ended;

  /// Has one task for each open file at most, and those that take opens back.
  private final ExecutorService later = Timers.daemons("skerry-extents", 1, Integer.MAX_VALUE);

  /// A group that does not answer must not let what others hold lapse. One task for each namespace.
  private final ExecutorService tellers =
      Timers.daemons("skerry-holds", NAMESPACES_AT_ONCE, Integer.MAX_VALUE);

  private final Set<String> beingTold = ConcurrentHashMap.newKeySet();

  /// By namespace, as tellers are. One task for each page of an open file at most.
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

  /// One open of a file.
  public interface Open {
    RemotePath path();

    long inode();

    /// What the open was given, however old.
    ByteString handle();

    /// What the service says of it now. Called by one thread at a time, for which others wait.
    void told(HeldFile held);
  }

  /// It is told of from now on.
  ///
  /// @param holdMillis how long the service keeps what it is not told again
  /// @param heard whether the service holds it already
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

  /// It is told of no more.
  ///
  /// @return whether no other open of the file is left
  public synchronized boolean remove(Open file) {
    if (file.handle().isEmpty()) {
      return false; // it was never told of
    }
    Set<Open> same = open.get(File.of(file));
    boolean last = same != null && same.remove(file) && same.isEmpty();
    if (last) {
      open.remove(File.of(file));
    }
    return last;
  }

  /// The same, and the service is told if it has heard of it.
  public synchronized void forget(Open file) {
    boolean heard = told.remove(file);
    if (remove(file) && heard) {
      tellClosed(file);
    }
  }

  /// Lets the service know that no open of the file is left.
  public synchronized void tellClosed(Open file) {
    Set<Long> inodes =
        closed.computeIfAbsent(file.path().namespace(), any -> new LinkedHashSet<>());
    if (inodes.size() < MAX_CLOSED) {
      inodes.add(file.inode());
    }
  }

  /// Lets the service know that an open for writing has ended which this session has counted.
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
        // It may have counted, and twice would end another writer's right. The session ends them.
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

  /// A fault of the program.
  private synchronized void unforeseen(RuntimeException e) {
    if (!ended) { // what is being closed refuses calls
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
      open.values().removeIf(Set::isEmpty); // their readers are gone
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
      chunkHolders.keySet().retainAll(byNamespace.keySet()); // idle threads end by themselves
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
        return; // the next time comes before the service forgets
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

  /// Does something that must not keep the service from being told in time.
  public synchronized void later(Runnable task) {
    if (!ended) {
      later.execute(task);
    }
  }

  /// Makes a call that holds chunks of a file soon, beside others of that kind.
  public void holdChunks(Open file, Runnable call) {
    ExecutorService threads;
    synchronized (this) {
      if (ended) {
        return;
      }
      threads =
          chunkHolders.computeIfAbsent(
              file.path().namespace(),
              any -> Timers.daemons("skerry-held-chunks", PAGES_AT_ONCE, Integer.MAX_VALUE));
    }
    Timers.runSomehow(threads, call);
  }

  /// Tells of one file at once.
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
