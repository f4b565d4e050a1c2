package io.skerry.client.admin;

import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import java.util.List;

/// External stores, which hold complete backups and cold data. Queries require the operator or
/// admin role, and everything else the admin role. Thread-safe.
public interface Stores {
  /// Adds a store and waits, for up to 30 seconds, until every running server has checked it.
  /// Repeating the call with the same definition tests the store again and replaces a lost marker.
  /// Repeating it with another URL, endpoint or region reconnects a store that has moved there.
  ///
  /// @throws SkerryException INVALID_ARGUMENT with the reason if the definition is invalid or a
  ///   server cannot use the store, which is then not added; ALREADY_EXISTS if the name or the
  ///   location is taken
  @Routed(CLUSTER)
  Added add(StoreSpec spec) throws SkerryException;

  /// A store that was added, and what the administrator should know about it.
  record Added(StoreSummary store, List<String> warnings) {
    public Added {
      warnings = List.copyOf(warnings);
    }
  }

  /// Returns the stores in the order in which they were added.
  @Routed(CLUSTER)
  List<StoreSummary> list() throws SkerryException;

  /// @throws SkerryException NOT_FOUND if no store has this name
  @Routed(CLUSTER)
  StoreSummary get(String name) throws SkerryException;

  /// Removes a store that no namespace, backup schedule or backup uses.
  ///
  /// @param force whether to abandon data that is still in the store. Its objects stay there, and
  ///   file data that has no other copy is lost.
  /// @throws SkerryException INVALID_ARGUMENT if the store is in use or, without `force`, holds
  ///   data
  @Routed(CLUSTER)
  void remove(String name, boolean force) throws SkerryException;
}
