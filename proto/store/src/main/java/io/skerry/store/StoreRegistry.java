package io.skerry.store;

import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.StoreReport;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreException.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/// The external stores of a cluster, as one server sees them. Thread-safe.
///
/// A marker in each store names the incarnation of the cluster that owns it. The registry reads it
/// every 30 seconds, and its stores write and delete only while it names this incarnation. They
/// report an object as missing only if the marker is there.
public final class StoreRegistry implements AutoCloseable {
  private final String cluster;
  private final Role role;
  private final Optional<Path> credentials;
  private final Map<Integer, RegisteredStore> stores = new ConcurrentSkipListMap<>();
  private final ServerDisks disks;
  private boolean closed;

  /// Creates the registry of a server that stores no data.
  public StoreRegistry(String cluster, Role role, Optional<Path> credentials) {
    this(cluster, role, credentials, List.of());
  }

  /// @param role storage nodes need only permission to read
  /// @param credentials see [ObjectStores#open]
  /// @param data the server's data directories
  public StoreRegistry(String cluster, Role role, Optional<Path> credentials, List<Path> data) {
    this.disks = new ServerDisks(data);
    this.cluster = cluster;
    this.role = role;
    this.credentials = credentials;
  }

  /// Sets the stores and this cluster's incarnation. Does not block.
  public synchronized void update(List<StoreDescriptor> current, long incarnation) {
    for (RegisteredStore store : List.copyOf(stores.values())) {
      if (current.stream().noneMatch(it -> store.matches(it, incarnation))) {
        stores.remove(store.info().id());
        store.stop();
      }
    }
    for (StoreDescriptor info : current) {
      if (!closed && !stores.containsKey(info.id())) {
        var store = new RegisteredStore(info, incarnation, role, disks, () -> open(info));
        stores.put(info.id(), store);
        store.start();
      }
    }
  }

  /// Takes the stores and the incarnation from a heartbeat response.
  public void update(HeartbeatReply response) {
    update(
        response.getStoresList().stream().map(StoreDescriptor::fromProto).toList(),
        response.getIncarnation());
  }

  private Backend open(StoreDescriptor info) {
    return ObjectStores.backend(info, cluster, credentials, StallGuard.TIMEOUT);
  }

  /// Returns the store with this ID, unless it is unknown or removed.
  public Optional<StoreDescriptor> info(int id) {
    return Optional.ofNullable(stores.get(id)).map(RegisteredStore::info);
  }

  /// Returns a store without contacting it.
  ///
  /// @throws StoreException `UNAVAILABLE` if this server does not know the store
  public ObjectStore forReading(int id) throws StoreException {
    return store(id);
  }

  /// Returns a store that this server may write to. May read the marker. Every write and deletion
  /// repeats the check, so the result may be kept.
  ///
  /// @throws StoreException `NOT_OWNER` if another incarnation owns the store
  public ObjectStore forWriting(int id) throws StoreException {
    RegisteredStore store = store(id);
    store.requireWritable();
    return store;
  }

  /// Checks that [#takeOwnership] would succeed, without affecting the current owner.
  ///
  /// @throws StoreException `DENIED` with read-only credentials
  public void testWriting(int id) throws StoreException {
    store(id).testWriting();
  }

  /// Makes this incarnation the owner. The previous owner stops writing within 35 seconds.
  ///
  /// @throws StoreException `DENIED` with read-only credentials
  public void takeOwnership(int id) throws StoreException {
    store(id).takeOwnership();
  }

  /// Returns the status of each store whose marker has been checked. Does not block.
  public List<StoreStatus> status() {
    return stores.values().stream().flatMap(store -> store.status().stream()).toList();
  }

  /// Returns [#status] for a heartbeat.
  public List<StoreReport> reports() {
    return status().stream().map(StoreStatus::toProto).toList();
  }

  private RegisteredStore store(int id) throws StoreException {
    RegisteredStore store = stores.get(id);
    if (store == null) {
      throw new StoreException(
          Kind.UNAVAILABLE, "store " + id + " was removed or is not yet known to this server");
    }
    return store;
  }

  @Override
  public synchronized void close() {
    closed = true;
    update(List.of(), 0);
  }
}
