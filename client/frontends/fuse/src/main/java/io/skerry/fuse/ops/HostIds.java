package io.skerry.fuse.ops;

import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.HostAccount;
import io.skerry.disk.NameService;
import io.skerry.disk.SystemNames;
import io.skerry.fuse.linux.MountPoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Keeps a mount's [IdMap]s current. Thread-safe.
final class HostIds {
  /// How soon a multi-user mount notices a new or changed account, on either side.
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  /// While the root group is unavailable, requests continue with the last known accounts.
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  record Maps(IdMap users, IdMap groups) {}

  /// Which accounts of the machine are matched.
  enum Matching {
    /// The mount shows the cluster's IDs.
    NONE,
    /// Only the user who mounted, who stands for the mount's identity.
    OWNER,
    ALL
  }

  private final String path;
  private final Matching matching;
  private final int ownerUid;
  private final int ownerGid;
  private volatile Maps maps = new Maps(IdMap.IDENTITY, IdMap.IDENTITY);
  private volatile HostAccount.Source source;
  private volatile boolean outdated;
  private volatile boolean running;
  private volatile long loadedNanos;
  private CompletableFuture<Void> loading = CompletableFuture.completedFuture(null);

  HostIds(FileSystem files, String path, Matching matching, int ownerUid) throws SkerryException {
    this.path = path;
    this.matching = matching;
    this.ownerUid = ownerUid;
    this.ownerGid = MountPoint.groupId();
    source = files.extension(HostAccount.Source.class);
    if (matching != Matching.NONE) {
      load();
    }
  }

  /// Switches to the accounts of another primary.
  void follow(FileSystem files) {
    source = files.extension(HostAccount.Source.class);
    outdated = matching != Matching.NONE;
  }

  /// Returns the maps without waiting for the cluster.
  Maps known() {
    return maps;
  }

  /// Returns the maps, after renewing them if that is due.
  Maps current() {
    if (outdated
        || (matching == Matching.ALL && System.nanoTime() - loadedNanos > MAX_AGE.toNanos())) {
      startLoading().join();
    }
    return maps;
  }

  private synchronized CompletableFuture<Void> startLoading() {
    if (!running) {
      running = true;
      loading =
          CompletableFuture.runAsync(this::reload, Thread.ofVirtual().name("accounts")::start)
              .completeOnTimeout(null, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return loading;
  }

  private void reload() {
    try {
      load();
    } catch (SkerryException e) {
      // The request that needs the cluster reports the failure.
      loadedNanos = System.nanoTime();
    } finally {
      running = false;
    }
  }

  private void load() throws SkerryException {
    HostAccount.Source used = source;
    List<HostAccount> accounts = used.list(path);
    maps =
        new Maps(
            map(accounts, false, SystemNames.USERS, ownerUid),
            map(accounts, true, SystemNames.GROUPS, ownerGid));
    loadedNanos = System.nanoTime();
    outdated = !used.equals(source);
  }

  private IdMap map(List<HostAccount> accounts, boolean groups, NameService names, int ownId) {
    boolean all = matching == Matching.ALL;
    return new IdMap(
        accounts.stream().filter(it -> it.isGroup() == groups && (all || it.own())).toList(),
        all ? names : NameService.EMPTY,
        // Other users of the machine may share the owner's group.
        all && groups ? 0 : ownId);
  }
}
