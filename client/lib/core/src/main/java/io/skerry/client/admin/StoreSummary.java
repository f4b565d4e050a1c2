package io.skerry.client.admin;

import io.skerry.proto.types.Labeled;
import java.util.List;
import java.util.Optional;

/// An external store, its use and its state. Sizes count live file data before compression, and
/// exclude data that only backups hold.
///
/// @param namespaces those whose `store` setting names it
/// @param backups the number of complete backups in it
/// @param soleCopyBytes the part of `storedBytes` that has no other copy
/// @param backlogBytes data of `namespaces` that is not yet uploaded
/// @param servers all running servers
/// @see StoreSpec
public record StoreSummary(
    String name,
    String url,
    Optional<String> endpoint,
    Optional<String> region,
    Optional<String> site,
    State state,
    List<String> namespaces,
    int backups,
    long storedBytes,
    long soleCopyBytes,
    long backlogBytes,
    List<Server> servers) {

  public StoreSummary {
    namespaces = List.copyOf(namespaces);
    servers = List.copyOf(servers);
  }

  /// Whether a server can use a store. A store has the last of its servers' states in this order.
  public enum State implements Labeled {
    OK,
    /// The server has not finished its first check.
    CHECKING,
    /// Another incarnation of the cluster owns the store.
    READ_ONLY,
    FAILING;

    @Override
    public String toString() {
      return label();
    }
  }

  /// One server's view of the store.
  ///
  /// @param name `ROLE/NAME`
  /// @param problem present if the state is `FAILING`
  public record Server(String name, State state, Optional<String> problem) {}
}
