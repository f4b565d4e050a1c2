package io.skerry.metadata.leader;

import io.skerry.metadata.command.object.BindExport;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ExportResolver;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.ReadBuckets;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.metadata.state.View;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.Name;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Binds the exports that no request has used yet, and updates the links of those whose directories
/// were moved. Runs on the leader of the bucket namespace's group. Not thread-safe.
final class ExportMonitor {
  private static final int ENTRIES_PER_RUN = 500;
  private static final long BARRIER_SECONDS = 5;

  private final LocalGroups groups;
  private final RootGroupCache rootCache;
  private final InstantSource clock;
  private Optional<Name> after = Optional.empty();

  ExportMonitor(LocalGroups groups, RootGroupCache rootCache, InstantSource clock) {
    this.groups = groups;
    this.rootCache = rootCache;
    this.clock = clock;
  }

  /// Returns whether this server leads the group of the bucket namespace.
  boolean isDue() {
    return rootCache.current().namespace(BucketNamespace.NAME).flatMap(this::led).isPresent();
  }

  private Optional<GroupReplica> led(Namespace namespace) {
    return groups.group(namespace.group()).filter(GroupReplica::isLeader);
  }

  void step() throws InterruptedException, ExecutionException, TimeoutException {
    Optional<Namespace> namespace = rootCache.current().namespace(BucketNamespace.NAME);
    Optional<GroupReplica> replica = namespace.flatMap(this::led);
    if (replica.isEmpty()) {
      return;
    }
    ReadBuckets.Page page = replica.get().readApplied(view -> page(view, namespace.get().id()));
    after = page.last();
    if (!updates(page).isEmpty()) {
      // A replica that lags could name the wrong directory.
      for (GroupReplica group : groups.all()) {
        CompletableFuture<Void> barrier = group.linearizableView().thenAccept(View::close);
        barrier.get(BARRIER_SECONDS, TimeUnit.SECONDS);
      }
      for (BindExport update : updates(page)) {
        ServiceCommands.submit(replica.get(), update);
      }
    }
  }

  private ReadBuckets.Page page(StateReader state, int namespace) {
    try {
      return new ReadBuckets(namespace).list(state, after, ENTRIES_PER_RUN);
    } catch (RejectedException e) {
      return new ReadBuckets.Page(List.of(), Optional.empty()); // not set up for buckets
    }
  }

  private List<BindExport> updates(ReadBuckets.Page page) {
    var resolver = new ExportResolver(rootCache.current(), this::read);
    return page.buckets().stream()
        .filter(it -> !it.inode().isDirectory())
        .flatMap(it -> resolver.resolve(it, EpochNanos.now(clock)).update().stream())
        .toList();
  }

  private <R> R read(int group, Function<StateReader, R> query) {
    return groups.all().get(group).readApplied(query::apply);
  }
}
