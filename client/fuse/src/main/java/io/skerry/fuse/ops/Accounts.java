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
final class Accounts {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ClusterAdmin cluster;
  private Optional<Known> known = Optional.empty();

  Accounts(ClusterAdmin cluster) {
    this.cluster = cluster;
  }

  private record Known(Map<String, Integer> users, Map<String, Integer> groups, long nanos) {}

  private synchronized Known known() throws SkerryException {
    long now = System.nanoTime();
    if (known.isEmpty() || now - known.get().nanos() > KEPT_NANOS) {
      known =
          Optional.of(
              new Known(
                  cluster.users().stream()
                      .collect(Collectors.toMap(UserAccount::name, UserAccount::uid)),
                  cluster.groups().stream()
                      .collect(Collectors.toMap(UserGroup::name, UserGroup::gid)),
                  now));
    }
    return known.get();
  }

  /// @param name a user name or a numeric uid
  int uid(String name) throws SkerryException {
    return number(name, known().users());
  }

  int gid(String name) throws SkerryException {
    return number(name, known().groups());
  }

  private static int number(String name, Map<String, Integer> numbers) {
    Integer number = numbers.get(name);
    if (number != null) {
      return number;
    }
    try {
      return Integer.parseUnsignedInt(name);
    } catch (NumberFormatException e) {
      // The account is newer than the cache. Return an ID that matches no local account.
      return -1;
    }
  }
}
