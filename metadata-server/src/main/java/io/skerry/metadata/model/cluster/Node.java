package io.skerry.metadata.model.cluster;

import io.skerry.metadata.model.EnumNumbers;
import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.Role;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/// A registered storage node or worker. Written by the root group and imported by the data groups.
///
/// @param maintenanceUntilMillis time until which the node may be down without being considered
///   lost; 0 if not in maintenance
/// @param revokedAtMillis certificates issued up to this time are rejected; 0 if never revoked
@RecordBuilder
public record Node(
    int id,
    String name,
    Role role,
    Location location,
    String address,
    boolean up,
    Space space,
    AdminState adminState,
    long maintenanceUntilMillis,
    long revokedAtMillis)
    implements Row, NodeBuilder.With {

  /// Creates a node in the `SERVING` state.
  public Node(
      int id, String name, Role role, Location location, String address, boolean up, Space space) {
    this(id, name, role, location, address, up, space, AdminState.SERVING, 0, 0);
  }

  /// The state requested by an administrator. The numbers are persisted.
  public enum AdminState {
    /// The node is eligible for data placement.
    SERVING(0),
    /// The node's data is being moved to other nodes.
    DRAINING(1),
    /// The node has left the cluster and cannot rejoin under this name.
    REMOVED(2);

    private final int number;

    AdminState(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static AdminState ofNumber(int number) {
      return EnumNumbers.find(values(), AdminState::number, number, "node admin state");
    }
  }

  /// A node's failure domains.
  public record Location(String site, String rack) {}

  /// Capacity and free space, as last committed.
  ///
  /// @param cacheBytes size of the node's site cache; 0 if it has none
  public record Space(long capacityBytes, long freeBytes, long cacheBytes) {
    private static final long STEPS = 20;

    private static final long MAX_CHUNK_BYTES = 64L << 20;

    /// Describes a node without a site cache.
    public Space(long capacityBytes, long freeBytes) {
      this(capacityBytes, freeBytes, 0);
    }

    public boolean isFull() {
      return freeBytes <= 0;
    }

    /// Returns the percentage in use, or 0 if the capacity is 0.
    public int usedPercent() {
      return capacityBytes <= 0 ? 0 : (int) Math.round(100.0 - 100.0 * freeBytes / capacityBytes);
    }

    /// Returns whether the change warrants a cluster map update. Each update costs every metadata
    /// group a log entry, so free space is tracked coarsely, except when a node fills up or regains
    /// space.
    public boolean differsSignificantly(Space current) {
      return differsUrgently(current)
          || Math.abs(freeBytes - current.freeBytes) > current.capacityBytes / STEPS;
    }

    /// Returns whether the node's size has changed, or its ability to accept chunks.
    public boolean differsUrgently(Space current) {
      return capacityBytes != current.capacityBytes
          || cacheBytes != current.cacheBytes
          || isFull() != current.isFull()
          || fitsLargestChunk() != current.fitsLargestChunk();
    }

    private boolean fitsLargestChunk() {
      return freeBytes >= MAX_CHUNK_BYTES;
    }
  }

  public static RowKey<Node> key(int id) {
    return new KeyBytes().int32(id).key(Table.NODE);
  }

  public static RowRange<Node> all() {
    return RowRange.all(Table.NODE);
  }

  @Override
  public RowKey<Node> key() {
    return key(id);
  }

  public Node withState(boolean isUp, String newAddress, Space newSpace) {
    return with().address(newAddress).up(isUp).space(newSpace).build();
  }

  @Override
  public Node withAdminState(AdminState changed) {
    boolean stillUp = up && changed != AdminState.REMOVED;
    return with().up(stillUp).adminState(changed).build();
  }

  /// @param untilMillis end of the maintenance window; 0 for none
  public Node withMaintenanceUntil(long untilMillis) {
    return withMaintenanceUntilMillis(untilMillis);
  }

  /// Returns a copy whose certificates issued up to `millis` are revoked.
  public Node revokedAt(long millis) {
    return withRevokedAtMillis(millis);
  }

  public Duration remainingMaintenance(long nowMillis) {
    return Duration.ofMillis(Math.max(0, maintenanceUntilMillis - nowMillis));
  }

  /// Returns whether new chunks and replicas may be placed on the node.
  public boolean acceptsData() {
    return role == Role.STORAGE && adminState == AdminState.SERVING;
  }

  /// Returns the principal name in the node's certificate.
  public String principal() {
    return role.label() + '/' + name;
  }

  public boolean isRemoved() {
    return adminState == AdminState.REMOVED;
  }
}
