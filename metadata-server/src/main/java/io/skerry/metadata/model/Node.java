package io.skerry.metadata.model;

import io.skerry.proto.types.Role;
import java.time.Duration;

/// A registered storage node or worker. Written by the root group and imported by the data groups.
///
/// @param maintenanceUntilMillis time until which the node may be down without being considered
///   lost; 0 if not in maintenance
/// @param revokedAtMillis certificates issued up to this time are rejected; 0 if never revoked
public record Node(
    int id,
    String name,
    Role role,
    Place place,
    String address,
    boolean up,
    Space space,
    Duty duty,
    long awayUntilMillis,
    long revokedAtMillis)
    implements Row {

  /// Creates a node in the `SERVING` state.
  public Node(
      int id, String name, Role role, Place place, String address, boolean up, Space space) {
    this(id, name, role, place, address, up, space, Duty.SERVING, 0, 0);
  }

  /// The state requested by an administrator. The numbers are persisted.
  public enum Duty {
    /// The node is eligible for data placement.
    SERVING(0),
    /// The node's data is being moved to other nodes.
    DRAINING(1),
    /// The node has left the cluster and cannot rejoin under this name.
    REMOVED(2);

    private final int number;

    Duty(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /// @throws IllegalArgumentException if the number is unknown
    public static Duty ofNumber(int number) {
      for (Duty duty : values()) {
        if (duty.number == number) {
          return duty;
        }
      }
      throw new IllegalArgumentException("unknown node admin state " + number);
    }
  }

  /// A node's failure domains.
  public record Place(String site, String rack) {}

  /// Capacity and free space, as last committed.
  public record Space(long capacityBytes, long freeBytes) {
    private static final long STEPS = 20;

    private static final long MAX_CHUNK_BYTES = 64L << 20;

    public boolean full() {
      return freeBytes <= 0;
    }

    /// Returns the percentage in use, or 0 if the capacity is 0.
    public int usedPercent() {
      return capacityBytes <= 0 ? 0 : (int) Math.round(100.0 - 100.0 * freeBytes / capacityBytes);
    }

    /// Returns whether the change warrants a cluster map update. Each update costs every metadata
    /// group a log entry, so free space is tracked coarsely, except when a node fills up or regains
    /// space.
    public boolean differs(Space now) {
      return capacityBytes != now.capacityBytes
          || full() != now.full()
          || takesAny() != now.takesAny()
          || Math.abs(freeBytes - now.freeBytes) > now.capacityBytes / STEPS;
    }

    private boolean takesAny() {
      return freeBytes >= MAX_CHUNK_BYTES;
    }
  }

  public static RowKey<Node> key(int id) {
    return new RowKey<>(Table.NODE, new KeyBytes().int32(id).done());
  }

  public static RowRange<Node> all() {
    return RowRange.all(Table.NODE, new byte[0]);
  }

  @Override
  public RowKey<Node> key() {
    return key(id);
  }

  public Node withState(boolean isUp, String atAddress, Space hasSpace) {
    return new Node(
        id, name, role, place, atAddress, isUp, hasSpace, duty, awayUntilMillis, revokedAtMillis);
  }

  public Node withDuty(Duty changed) {
    boolean stillUp = up && changed != Duty.REMOVED;
    return new Node(
        id, name, role, place, address, stillUp, space, changed, awayUntilMillis, revokedAtMillis);
  }

  /// @param untilMillis end of the maintenance window; 0 for none
  public Node awayUntil(long untilMillis) {
    return new Node(id, name, role, place, address, up, space, duty, untilMillis, revokedAtMillis);
  }

  /// Returns a copy whose certificates issued up to `millis` are revoked.
  public Node revokedAt(long millis) {
    return new Node(id, name, role, place, address, up, space, duty, awayUntilMillis, millis);
  }

  public Duration away(long nowMillis) {
    return Duration.ofMillis(Math.max(0, awayUntilMillis - nowMillis));
  }

  /// Returns whether new chunks and replicas may be placed on the node.
  public boolean takesData() {
    return role == Role.STORAGE && duty == Duty.SERVING;
  }

  /// Returns the principal name in the node's certificate.
  public String principal() {
    return role.word() + '/' + name;
  }
}
