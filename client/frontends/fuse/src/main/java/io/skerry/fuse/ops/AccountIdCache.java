package io.skerry.fuse.ops;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Maps user and group names to numeric IDs, cached for 30 seconds. Not used for authorization,
/// which the metadata service performs.
final class AccountIdCache {
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClusterAdmin cluster;
  private Optional<Snapshot> cached = Optional.empty();

  AccountIdCache(ClusterAdmin cluster) {
    this.cluster = cluster;
  }

  private record Snapshot(
      Map<String, Integer> users, Map<String, Integer> groups, long fetchedNanos) {}

  private synchronized Snapshot snapshot() throws SkerryException {
    long now = System.nanoTime();
    if (cached.isEmpty() || now - cached.get().fetchedNanos() > CACHE_TTL_NANOS) {
      cached =
          Optional.of(
              new Snapshot(
                  cluster.users().stream()
                      .collect(Collectors.toMap(UserAccount::name, UserAccount::uid)),
                  cluster.groups().stream()
                      .collect(Collectors.toMap(UserGroup::name, UserGroup::gid)),
                  now));
    }
    return cached.get();
  }

  /// @param name a user name or a numeric uid
  int uid(String name) throws SkerryException {
    return resolveId(name, snapshot().users());
  }

  int gid(String name) throws SkerryException {
    return resolveId(name, snapshot().groups());
  }

  private static int resolveId(String name, Map<String, Integer> ids) {
    Integer id = ids.get(name);
    if (id != null) {
      return id;
    }
    try {
      return Integer.parseUnsignedInt(name);
    } catch (NumberFormatException e) {
      // The account is newer than the cache. Return an ID that matches no local account.
      return -1;
    }
  }
}
