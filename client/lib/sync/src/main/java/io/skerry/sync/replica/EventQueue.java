package io.skerry.sync.replica;

import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.sync.Conflict;
import io.skerry.sync.internal.endpoint.TreePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The durable queue of events for the listener, and the set of known conflicts. Thread-safe.
final class EventQueue {
  private static final System.Logger LOG = System.getLogger(EventQueue.class.getName());
  private static final String EVENTS = "event/";
  private static final String CONFLICTS = "conflict/";
  private static final String CONFLICT = "CONFLICT";
  private static final int BATCH_SIZE = 100;
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(100, 30_000);

  /// Also the monitor on which the delivering thread waits for events.
  private final RecordStore store;

  private final Optional<ReplicaListener> listener;
  private final CountDownLatch stopped = new CountDownLatch(1);

  EventQueue(RecordStore store, Optional<ReplicaListener> listener) {
    this.store = store;
    this.listener = listener;
  }

  /// Queues a change inside the current transaction.
  void add(ReplicaChange change) throws IOException {
    append(String.join("\0", change.kind().name(), change.path(), change.from().orElse("")));
  }

  private void append(String event) throws IOException {
    if (listener.isPresent()) {
      SortedMap<String, String> queue = store.scan(EVENTS);
      long last =
          queue.isEmpty() ? 0 : HexFormat.fromHexDigitsToLong(TreePath.name(queue.lastKey()));
      store.put(EVENTS + HexFormat.of().toHexDigits(last + 1), event);
      store.notifyAll();
    }
  }

  /// Replaces the known conflicts and queues the new ones. Comparing sets also finds the conflicts
  /// of a pass that crashed, and those that other devices have detected.
  void setConflicts(List<Conflict> conflicts) throws IOException {
    store.run(() -> {
      Set<String> resolved = new HashSet<>(store.scan(CONFLICTS).keySet());
      for (Conflict conflict : conflicts) {
        String event =
            String.join(
                "\0",
                CONFLICT,
                conflict.path(),
                conflict.copy().orElse(""),
                Boolean.toString(conflict.copyIsLocal()));
        String key = CONFLICTS + conflict.copy().orElse(conflict.path());
        resolved.remove(key);
        if (!store.get(key).equals(Optional.of(event))) {
          store.put(key, event);
          append(event);
        }
      }
      for (String key : resolved) {
        store.put(key, null);
      }
    });
  }

  List<Conflict> conflicts() throws IOException {
    return store.call(
        () -> store.scan(CONFLICTS).values().stream().map(EventQueue::parseConflict).toList());
  }

  /// Calls the listener on this thread until [#stop].
  void deliver(OfflineReplica replica) {
    int failures = 0;
    while (listener.isPresent() && isRunning()) {
      try {
        deliverBatch(replica, listener.get(), awaitBatch());
        failures = 0;
      } catch (Exception | Error e) {
        if (isRunning()) {
          LOG.log(System.Logger.Level.WARNING, "cannot deliver a replica event; retrying", e);
          pause(BACKOFF.after(failures++).toMillis());
        }
      }
    }
  }

  private void pause(long millis) {
    try {
      stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      // Only stop() ends delivery; a listener may have left the interrupt flag set.
    }
  }

  private List<String> awaitBatch() throws InterruptedException {
    synchronized (store) {
      while (isRunning() && store.scan(EVENTS).isEmpty()) {
        store.wait();
      }
      return store.scan(EVENTS).keySet().stream().limit(BATCH_SIZE).toList();
    }
  }

  private void deliverBatch(OfflineReplica replica, ReplicaListener target, List<String> keys)
      throws Exception {
    List<String> delivered = new ArrayList<>();
    try {
      for (int i = 0; i < keys.size() && isRunning(); i++) {
        String event = store.get(keys.get(i)).orElseThrow();
        String[] fields = event.split("\0", -1);
        if (fields[0].equals(CONFLICT)) {
          target.conflict(replica, parseConflict(event));
        } else {
          target.changed(
              replica,
              new ReplicaChange(
                  ReplicaChange.Kind.valueOf(fields[0]), fields[1], nonEmpty(fields[2])));
        }
        delivered.add(keys.get(i));
      }
    } finally {
      store.run(() -> {
        for (String key : delivered) {
          store.put(key, null);
        }
      });
    }
  }

  private static Conflict parseConflict(String event) {
    String[] fields = event.split("\0", -1);
    return new Conflict(fields[1], nonEmpty(fields[2]), Boolean.parseBoolean(fields[3]));
  }

  private static Optional<String> nonEmpty(String field) {
    return field.isEmpty() ? Optional.empty() : Optional.of(field);
  }

  private boolean isRunning() {
    return stopped.getCount() > 0;
  }

  void stop() {
    stopped.countDown();
    synchronized (store) {
      store.notifyAll();
    }
  }
}
