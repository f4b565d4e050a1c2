package io.skerry.proto.wire;

import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.HealthStatus;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.WireAccountState;
import io.skerry.proto.rpc.WireActivityAction;
import io.skerry.proto.rpc.WireAdminState;
import io.skerry.proto.rpc.WireAuditOutcome;
import io.skerry.proto.rpc.WireCredentialKind;
import io.skerry.proto.rpc.WireHealthStatus;
import io.skerry.proto.rpc.WireJob;
import io.skerry.proto.rpc.WireMirrorRole;
import io.skerry.proto.rpc.WireMovementKind;
import io.skerry.proto.rpc.WireNodeState;
import io.skerry.proto.rpc.WirePlacementState;
import io.skerry.proto.rpc.WirePrivilege;
import io.skerry.proto.rpc.WireRevocation;
import io.skerry.proto.rpc.WireRole;
import io.skerry.proto.rpc.WireSnapshotSource;
import io.skerry.proto.rpc.WireSubjectKind;
import io.skerry.proto.rpc.WireSyncJobState;
import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SnapshotSource;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.proto.types.TokenScope;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Converts between a Java enum and the protobuf enum that has the same constants after a prefix.
/// Thread-safe.
public final class WireEnum<V extends Enum<V>, W extends Enum<W>> {
  public static final WireEnum<Role, WireRole> ROLE =
      new WireEnum<>(Role.class, WireRole.class, "ROLE_");
  public static final WireEnum<ActivityAction, WireActivityAction> ACTIVITY_ACTION =
      new WireEnum<>(ActivityAction.class, WireActivityAction.class, "ACTIVITY_ACTION_");
  public static final WireEnum<CredentialKind, WireCredentialKind> CREDENTIAL_KIND =
      new WireEnum<>(CredentialKind.class, WireCredentialKind.class, "CREDENTIAL_KIND_");
  public static final WireEnum<TokenScope.Privilege, WirePrivilege> PRIVILEGE =
      new WireEnum<>(TokenScope.Privilege.class, WirePrivilege.class, "PRIVILEGE_");
  public static final WireEnum<AccountState, WireAccountState> ACCOUNT_STATE =
      new WireEnum<>(AccountState.class, WireAccountState.class, "ACCOUNT_STATE_");
  public static final WireEnum<AuditOutcome, WireAuditOutcome> AUDIT_OUTCOME =
      new WireEnum<>(AuditOutcome.class, WireAuditOutcome.class, "AUDIT_OUTCOME_");
  public static final WireEnum<NodeState, WireNodeState> NODE_STATE =
      new WireEnum<>(NodeState.class, WireNodeState.class, "NODE_STATE_");
  public static final WireEnum<AdminState, WireAdminState> ADMIN_STATE =
      new WireEnum<>(AdminState.class, WireAdminState.class, "ADMIN_STATE_");
  public static final WireEnum<PlacementState, WirePlacementState> PLACEMENT_STATE =
      new WireEnum<>(PlacementState.class, WirePlacementState.class, "PLACEMENT_STATE_");
  public static final WireEnum<Job, WireJob> JOB = new WireEnum<>(Job.class, WireJob.class, "JOB_");
  public static final WireEnum<NodeRevocation, WireRevocation> REVOCATION =
      new WireEnum<>(NodeRevocation.class, WireRevocation.class, "REVOCATION_");
  public static final WireEnum<HealthStatus, WireHealthStatus> HEALTH_STATUS =
      new WireEnum<>(HealthStatus.class, WireHealthStatus.class, "HEALTH_STATUS_");
  public static final WireEnum<DataMovement.Kind, WireMovementKind> MOVEMENT_KIND =
      new WireEnum<>(DataMovement.Kind.class, WireMovementKind.class, "MOVEMENT_KIND_");
  public static final WireEnum<Subject.Kind, WireSubjectKind> SUBJECT_KIND =
      new WireEnum<>(Subject.Kind.class, WireSubjectKind.class, "SUBJECT_KIND_");

  public static final WireEnum<SnapshotSource, WireSnapshotSource> SNAPSHOT_SOURCE =
      new WireEnum<>(SnapshotSource.class, WireSnapshotSource.class, "SNAPSHOT_SOURCE_");

  public static final WireEnum<SyncJobStatus.State, WireSyncJobState> SYNC_JOB_STATE =
      new WireEnum<>(SyncJobStatus.State.class, WireSyncJobState.class, "SYNC_JOB_STATE_");

  public static final WireEnum<MirrorConfig.Role, WireMirrorRole> MIRROR_ROLE =
      new WireEnum<>(MirrorConfig.Role.class, WireMirrorRole.class, "MIRROR_ROLE_");

  private final Class<V> valueType;
  private final Map<V, W> encoded;
  private final Map<W, V> decoded;

  /// @throws IllegalArgumentException if the protobuf enum lacks a constant
  private WireEnum(Class<V> valueType, Class<W> wireType, String prefix) {
    this.valueType = valueType;
    encoded = new EnumMap<>(valueType);
    decoded = new EnumMap<>(wireType);
    for (V value : valueType.getEnumConstants()) {
      W wire = Enum.valueOf(wireType, prefix + value.name());
      encoded.put(value, wire);
      decoded.put(wire, value);
    }
  }

  public W encode(V value) {
    return Objects.requireNonNull(encoded.get(value));
  }

  /// Returns empty if the field is unset or has a value that this version does not know.
  public Optional<V> find(W wire) {
    return Optional.ofNullable(decoded.get(wire));
  }

  /// Converts a field that a response must have.
  ///
  /// @throws IllegalArgumentException if the field is unset or unknown to this version
  public V decode(W wire) {
    return find(wire)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "received an unknown "
                    + valueType.getSimpleName()
                    + "; use the same version of Skerry on clients and servers"));
  }
}
