package io.skerry.metadata.backup;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.rollback.LogGap;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.store.StoreDescriptor;
import io.skerry.store.StoreException;
import io.skerry.store.StoreRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of the withdrawal log in every external store (ADR 0068). The root group's leader
/// first replays what a store has beyond its own log, and then appends each change. Every server
/// opens its [ReplayGate] once it has compared its log with the stores. Thread-safe.
public final class WithdrawalReplicator {
  private static final Logger LOG = LoggerFactory.getLogger(WithdrawalReplicator.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

  /// How often a store is read while it may still supply entries.
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(15);

  private final GroupReplica replica;
  private final RootGroupCache rootCache;
  private final StoreRegistry stores;
  private final KeyRing keys;
  private final InstantSource clock;
  private final Set<Integer> started = ConcurrentHashMap.newKeySet();
  private final Set<Integer> checked = ConcurrentHashMap.newKeySet();

  private final WithdrawalCopy.Root root =
      new WithdrawalCopy.Root() {
        @Override
        public <T> T read(Function<StateReader, T> query) {
          return replica.readApplied(query::apply);
        }

        @Override
        public void submit(Command command)
            throws InterruptedException, ExecutionException, TimeoutException {
          ServiceCommands.submit(replica, command);
        }
      };

  public WithdrawalReplicator(
      GroupReplica root,
      RootGroupCache rootCache,
      StoreRegistry stores,
      KeyRing keys,
      InstantSource clock) {
    this.replica = root;
    this.rootCache = rootCache;
    this.stores = stores;
    this.keys = keys;
    this.clock = clock;
  }

  /// Returns a task for each store that has none yet, so that a hung store delays no other. The
  /// caller runs each of them, and this method, after every change of the root group.
  public List<StoreTask> newTasks()
      throws InterruptedException, ExecutionException, TimeoutException {
    RootGroupSnapshot rows =
        rootCache.replayGate().isOpen() ? rootCache.current() : rootCache.readLinearizable();
    openGateIfChecked(rows);
    return rows.stores().stream()
        .filter(it -> started.add(it.id()))
        .map(it -> new StoreTask(it.id()))
        .toList();
  }

  private void openGateIfChecked(RootGroupSnapshot rows) {
    if (rows.formatLevel() < FormatLevel.RELEASE_0_2
        || rows.stores().stream().allMatch(it -> checked.contains(it.id()))) {
      rootCache.replayGate().open();
    }
  }

  /// Serves one store. Not thread-safe.
  public final class StoreTask {
    private final int id;
    private Optional<Replayed> replayed = Optional.empty();
    private long notBeforeNanos = System.nanoTime();

    /// The circumstances under which the store was last read.
    private record Replayed(
        WithdrawalCopy copy, StoreDescriptor store, long term, List<LogGap> gaps, long atNanos) {}

    private StoreTask(int id) {
      this.id = id;
    }

    public void step() throws InterruptedException, ExecutionException, TimeoutException {
      RootGroupSnapshot rows = rootCache.current();
      Optional<StoreDescriptor> store = stores.info(id);
      if (store.isEmpty()
          || rows.formatLevel() < FormatLevel.RELEASE_0_2
          || System.nanoTime() - notBeforeNanos < 0) {
        return;
      }
      try {
        if (replica.isLeader()) {
          lead(store.get());
        } else if (!rootCache.replayGate().isOpen() && !isIncluded(store.get(), rows)) {
          return;
        }
      } catch (StoreException | KeyServiceException e) {
        // The registry and the key ring report these failures.
        LOG.atDebug().setCause(e).addKeyValue("store", id).log("withdrawals were not copied");
        replayed = Optional.empty();
        notBeforeNanos = System.nanoTime() + RETRY_DELAY.toNanos();
      }
      checked.add(id);
      openGateIfChecked(rows);
    }

    /// After a restore, the leader may be about to close the gap.
    private boolean isIncluded(StoreDescriptor store, RootGroupSnapshot rows)
        throws StoreException {
      return !rows.rollback().needsReview()
          && new WithdrawalCopy(stores.forReading(id), store.name()).isIncludedIn(root);
    }

    private void lead(StoreDescriptor store)
        throws StoreException, InterruptedException, ExecutionException, TimeoutException {
      if (replayed.filter(it -> isCurrent(it, store)).isEmpty()) {
        long term = replica.term();
        var _ = rootCache.readLinearizable();
        var copy = new WithdrawalCopy(stores.forReading(id), store.name());
        copy.replay(root, keys.masterKeys(), clock.millis());
        List<LogGap> gaps = rootCache.current().rollback().gaps();
        replayed = Optional.of(new Replayed(copy, store, term, gaps, System.nanoTime()));
      }
      RootGroupSnapshot rows = rootCache.current();
      WithdrawalCopy copy = replayed.orElseThrow().copy();
      if (mayWrite(rows) && !copy.endsAt(root.read(WithdrawalLog::head))) {
        copy.append(root, keys.activeMasterKey(rows.keys().macSecrets()));
      }
    }

    private boolean isCurrent(Replayed last, StoreDescriptor store) {
      RootGroupSnapshot rows = rootCache.current();
      return last.store().equals(store)
          && last.term() == replica.term()
          && last.gaps().equals(rows.rollback().gaps())
          && (mayWrite(rows) || System.nanoTime() - last.atNanos() < POLL_INTERVAL.toNanos());
    }

    /// A log with a gap must not pass for a complete copy. Until a restore is finalized, the store
    /// belongs to the original cluster, which may still be appending.
    private static boolean mayWrite(RootGroupSnapshot rows) {
      return !rows.rollback().needsReview() && !rows.isRestorePending();
    }
  }
}
