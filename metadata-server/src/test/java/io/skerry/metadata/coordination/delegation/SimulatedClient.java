package io.skerry.metadata.coordination.delegation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.state.MemoryStore;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// A minimal client of the delegation protocol. It can be paused or disconnected at any time, and
/// checks every cache hit against the store.
final class SimulatedClient {
  private static final long HALF_LEASE_NANOS = DelegationTable.LEASE.toNanos() / 2;
  private static final long RENEWAL_MICROS = DelegationTable.LEASE.toNanos() / 4_000;

  private final VirtualTime time;
  private final SplittableRandom random;
  private final MemoryStore store;
  private final long session;
  private final Supplier<SimulatedLeader> leader;
  private final Map<String, CacheEntry> cache = new HashMap<>();
  private final Set<Set<Long>> recallsDuringRequests =
      Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Runnable> mailbox = new ArrayDeque<>();
  private Optional<LeaseStream> stream = Optional.empty();
  private boolean paused;
  private long lease;
  private long usableUntilNanos;
  private long hits;
  private long dentryHits;

  private record CacheEntry(
      SimulatedLeader.LookupResult result, List<Long> invalidationKeys, boolean dentryOnly) {}

  SimulatedClient(
      VirtualTime time,
      SplittableRandom random,
      MemoryStore store,
      long session,
      Supplier<SimulatedLeader> leader) {
    this.time = time;
    this.random = random;
    this.store = store;
    this.session = session;
    this.leader = leader;
  }

  long hits() {
    return hits;
  }

  /// Returns the number of cache hits served under a dentry delegation.
  long dentryHits() {
    return dentryHits;
  }

  /// Looks up a path, from the cache if the lease is valid.
  void lookup(String path) {
    if (paused) {
      return;
    }
    CacheEntry cached = cache.get(path);
    if (lease != 0 && usableUntilNanos - time.nanos() > 0 && cached != null) {
      hits++;
      SimulatedLeader.LookupResult now = SimulatedLeader.lookup(store, path);
      dentryHits += cached.dentryOnly() ? 1 : 0;
      assertEquals(
          cached.dentryOnly() ? now.withoutAttributes() : now,
          cached.result(),
          () -> "stale: " + path);
      return;
    }
    SimulatedLeader target = leader.get();
    long requestLease = lease;
    Set<Long> recalled = new HashSet<>();
    recallsDuringRequests.add(recalled);
    time.within(
        10,
        () ->
            target.handleLookup(
                path,
                requestLease,
                reply -> receive(() -> cacheReply(path, requestLease, recalled, reply))));
  }

  private void cacheReply(
      String path, long requestLease, Set<Long> recalled, SimulatedLeader.Reply reply) {
    recallsDuringRequests.remove(recalled);
    OptionalLong grant = reply.grant();
    if (grant.isPresent()
        && requestLease == lease
        && lease != 0
        && reply.invalidationKeys().stream().noneMatch(recalled::contains)) {
      cache.put(path, new CacheEntry(reply.result(), reply.invalidationKeys(), reply.dentryOnly()));
    }
  }

  /// Periodically starts or renews the lease, and occasionally ends it.
  void maintainLease() {
    if (!paused) {
      if (stream.isEmpty()) {
        stream = Optional.of(new LeaseStream(leader.get()));
        stream.get().begin();
      } else if (random.nextInt(60) == 0) {
        stream.get().finish();
      } else {
        stream.get().renew();
      }
    }
    time.afterMicros(RENEWAL_MICROS, this::maintainLease);
  }

  /// Pauses the client, queueing incoming messages.
  void pause(long millis) {
    if (!paused) {
      paused = true;
      time.afterMicros(
          millis * 1_000,
          () -> {
            paused = false;
            // A resumed client may use its cache before it processes the queued messages.
            lookup("d0/a");
            lookup("d1");
            while (!mailbox.isEmpty()) {
              mailbox.remove().run();
            }
          });
    }
  }

  /// Breaks the stream. The client detects the failure after a delay.
  void disconnect() {
    stream.ifPresent(it -> {
      it.broken = true;
      time.within(3_000, () -> receive(() -> onStreamLost(it)));
    });
  }

  private void receive(Runnable message) {
    if (paused) {
      mailbox.add(message);
    } else {
      message.run();
    }
  }

  private void onStreamLost(LeaseStream old) {
    if (stream.isPresent() && stream.get() == old) {
      stream = Optional.empty();
      cache.clear();
      lease = 0;
    }
  }

  /// A delegation stream with in-order delivery.
  private final class LeaseStream implements RecallChannel {
    private final SimulatedLeader server;
    private final long startNanos = time.nanos();
    private boolean broken;
    private long leaseId;
    private long outMicros;
    private long inMicros;

    LeaseStream(SimulatedLeader server) {
      this.server = server;
    }

    private void sendToServer(Runnable message) {
      outMicros = Math.max(outMicros, time.micros() + random.nextLong(10_000));
      time.afterMicros(
          outMicros - time.micros(),
          () -> {
            if (!broken) {
              message.run();
            }
          });
    }

    private void sendToClient(Runnable message) {
      inMicros = Math.max(inMicros, time.micros() + random.nextLong(10_000));
      time.afterMicros(
          inMicros - time.micros(),
          () -> {
            if (!broken) {
              receive(message);
            }
          });
    }

    void begin() {
      sendToServer(() -> {
        if (!server.isLeader()) {
          sendToClient(() -> onStreamLost(this));
          return;
        }
        DelegationClient client =
            new DelegationClient(
                MetadataFixture.NAMESPACE, session, MetadataFixture.ADMIN.principal(), this);
        OptionalLong started = server.table().startLease(client);
        started.ifPresent(it -> leaseId = it);
        sendToClient(() -> started.ifPresentOrElse(this::onStarted, () -> onStreamLost(this)));
      });
    }

    private void onStarted(long grantedLease) {
      if (stream.isPresent() && stream.get() == this) {
        cache.clear();
        lease = grantedLease;
        usableUntilNanos = startNanos + HALF_LEASE_NANOS;
      }
    }

    void renew() {
      long sent = time.nanos();
      sendToServer(() -> {
        if (server.isLeader() && server.table().renew(leaseId) == DelegationTable.Renewal.RENEWED) {
          sendToClient(() -> onRenewed(sent + HALF_LEASE_NANOS));
        }
      });
    }

    private void onRenewed(long until) {
      if (lease == leaseId && until - usableUntilNanos > 0) {
        usableUntilNanos = until;
      }
    }

    void finish() {
      onStreamLost(this);
      sendToServer(() -> server.table().endLease(leaseId));
    }

    @Override
    public void recall(long recall, List<Long> inodes) {
      sendToClient(() -> {
        recallsDuringRequests.forEach(recalled -> recalled.addAll(inodes));
        cache
            .values()
            .removeIf(cached -> cached.invalidationKeys().stream().anyMatch(inodes::contains));
        sendToServer(() -> server.table().acknowledgeRecall(leaseId, recall));
      });
    }

    @Override
    public void onLeaseEnded() {
      sendToClient(() -> onStreamLost(this));
    }
  }
}
