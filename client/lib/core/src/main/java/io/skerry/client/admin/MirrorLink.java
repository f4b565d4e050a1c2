package io.skerry.client.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// One side of a mirror link. The `with` methods prepare a change for [Mirrors#update]. Immutable.
///
/// @param id the same on both sides
/// @param revision increases with every [Mirrors#update]
/// @param freezeReason present exactly if the role is FROZEN
/// @param epoch increases whenever another side becomes the PRIMARY
/// @param principal the mirror service's principal in this cluster
/// @param request the most recent request, pending or finished
/// @param promoted whether a failover made this side the PRIMARY and it has not been a REPLICA
///   since
/// @param held whether the client that read this record holds the fence
/// @param recoveryPoint the newest snapshot known to be equal on both sides
public record MirrorLink(
    String namespace,
    String id,
    String name,
    long revision,
    Role role,
    Optional<FreezeReason> freezeReason,
    long epoch,
    Peer peer,
    String principal,
    Settings settings,
    Optional<Request> request,
    boolean promoted,
    boolean held,
    Optional<RecoveryPoint> recoveryPoint,
    Status status) {
  /// Determines who may change the namespace's files. Others get READ_ONLY.
  public enum Role {
    /// The writable side of a one-way link.
    PRIMARY,
    /// A side of a two-way link; writable.
    PEER,
    /// Only the service that holds the fence writes.
    REPLICA,
    /// Nobody writes.
    FROZEN,
    /// Only the administrator who runs the failover writes.
    PROMOTING
  }

  /// Why a side is FROZEN.
  public enum FreezeReason {
    SWITCHOVER,
    /// The other side is the PRIMARY of a later epoch.
    SUPERSEDED,
    /// The cluster was restored from a backup in which this side was not a REPLICA.
    RESTORED,
    /// The cluster was restored from a backup in which this side was a REPLICA or PROMOTING.
    RESTORED_REPLICA
  }

  /// The other side.
  ///
  /// @param address a server of that cluster, to tell users where to write; may be empty
  public record Peer(String clusterId, String namespace, String address) {}

  /// The settings of a link.
  ///
  /// @param version the side with the higher version has the newer settings
  /// @param interval time between rounds; zero for continuous mirroring
  /// @param bytesPerSecond bandwidth limit; 0 for none
  /// @param options further settings that only the service interprets, such as conflict rules; at
  ///   most 16,384 characters in total
  public record Settings(
      long version,
      boolean paused,
      Duration interval,
      long bytesPerSecond,
      Map<String, String> options) {
    /// Continuous mirroring without a bandwidth limit.
    public static final Settings DEFAULT = new Settings(1, false, Duration.ZERO, 0, Map.of());

    public Settings {
      options = Map.copyOf(options);
    }

    /// Returns the next version of these settings, paused or resumed.
    public Settings withPaused(boolean changed) {
      return new Settings(version + 1, changed, interval, bytesPerSecond, options);
    }
  }

  /// An operation that the service is asked to execute.
  ///
  /// @param id chosen by the requester, to recognize the result; of the same form as a link's ID
  /// @param result the arguments while pending, then the outcome or the error; at most 16,384
  ///   characters
  public record Request(String id, Kind kind, State state, String result) {
    /// The requested operation.
    public enum Kind {
      SWITCHOVER,
      FAILBACK,
      VERIFY,
      /// Carries out or undoes a mass deletion that a two-way link is holding back.
      CONFIRM
    }

    /// Whether and how the operation has ended.
    public enum State {
      PENDING,
      SUCCEEDED,
      FAILED
    }
  }

  /// A snapshot that belongs to the link.
  ///
  /// @param sourceTime when the source took it
  public record RecoveryPoint(String snapshot, Instant sourceTime) {}

  /// The last report, as evaluated by the cluster.
  ///
  /// @param report its lag includes the age of the report once that exceeds 15 seconds. Before the
  ///   first report, the lag is the age of the link.
  /// @param sinceReport empty if the service has never reported
  /// @param silent whether a report is overdue
  public record Status(MirrorReport report, Optional<Duration> sinceReport, boolean silent) {}

  /// Returns the first that applies of `paused`, `not-started`, `silent`, `failing`, `divergent`,
  /// `behind` and `in-sync`.
  public String state() {
    MirrorReport report = status.report();
    if (settings.paused()) {
      return "paused";
    }
    if (status.sinceReport().isEmpty()) {
      return "not-started";
    }
    if (status.silent()) {
      return "silent";
    }
    if (!report.error().isEmpty()) {
      return "failing";
    }
    if (report.divergent() > 0) {
      return "divergent";
    }
    return report.lag().isZero() && report.backlogFiles() == 0 ? "in-sync" : "behind";
  }

  /// Returns a copy with a role other than FROZEN.
  public MirrorLink withRole(Role changed, long changedEpoch) {
    return copy(changed, Optional.empty(), changedEpoch, peer);
  }

  /// Returns a FROZEN copy.
  public MirrorLink withFrozen(FreezeReason reason) {
    return copy(Role.FROZEN, Optional.of(reason), epoch, peer);
  }

  /// Returns a copy with another description of the other side.
  public MirrorLink withPeer(Peer changed) {
    return copy(role, freezeReason, epoch, changed);
  }

  /// Returns a copy with another principal.
  public MirrorLink withPrincipal(String changed) {
    return copy(changed, settings, request);
  }

  /// Returns a copy with other settings.
  public MirrorLink withSettings(Settings changed) {
    return copy(principal, changed, request);
  }

  /// Returns a copy with a new or finished request.
  public MirrorLink withRequest(Request changed) {
    return copy(principal, settings, Optional.of(changed));
  }

  private MirrorLink copy(
      Role newRole, Optional<FreezeReason> reason, long newEpoch, Peer newPeer) {
    return new MirrorLink(
        namespace,
        id,
        name,
        revision,
        newRole,
        reason,
        newEpoch,
        newPeer,
        principal,
        settings,
        request,
        promoted,
        held,
        recoveryPoint,
        status);
  }

  private MirrorLink copy(String newPrincipal, Settings newSettings, Optional<Request> newRequest) {
    return new MirrorLink(
        namespace,
        id,
        name,
        revision,
        role,
        freezeReason,
        epoch,
        peer,
        newPrincipal,
        newSettings,
        newRequest,
        promoted,
        held,
        recoveryPoint,
        status);
  }
}
