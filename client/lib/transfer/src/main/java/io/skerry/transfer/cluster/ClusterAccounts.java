package io.skerry.transfer.cluster;

import io.skerry.transfer.store.Accounts;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The users or groups of a cluster, loaded on first use.
final class ClusterAccounts implements Accounts {
  /// Fetches the IDs of all accounts, by name.
  interface Loader {
    Map<String, Integer> load() throws IOException;
  }

  private final Loader loader;
  private @Nullable Map<String, Integer> ids;

  ClusterAccounts(Loader loader) {
    this.loader = loader;
  }

  private synchronized Map<String, Integer> ids() throws IOException {
    if (ids == null) {
      ids = loader.load();
    }
    return ids;
  }

  @Override
  public Optional<Integer> id(String name) throws IOException {
    return Optional.ofNullable(ids().get(name));
  }

  @Override
  public Optional<String> name(int id) throws IOException {
    return ids().entrySet().stream()
        .filter(account -> account.getValue() == id)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
