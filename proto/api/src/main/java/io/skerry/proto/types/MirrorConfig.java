package io.skerry.proto.types;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The part of one side of a mirror link that an update replaces. The names of enum constants are
/// persisted. Immutable and thread-safe.
///
/// @param freezeReason present exactly if the role is FROZEN
/// @param epoch increases whenever another side becomes the PRIMARY
/// @param principal the mirror service's principal in this cluster
/// @param request the most recent request, pending or finished
public record MirrorConfig(
    Role role,
    Optional<FreezeReason> freezeReason,
    long epoch,
    Peer peer,
    String principal,
    Settings settings,
    Optional<Request> request) {
  /// Determines who may change the namespace's files. Others get READ_ONLY.
  public enum Role implements Labeled {
    /// The writable side of a one-way link.
    PRIMARY,
    /// A side of a two-way link; writable.
    PEER,
    /// Only the service that holds the fence writes.
    REPLICA,
    /// Nobody writes.
    FROZEN,
    /// Only the administrator who runs the failover writes.
    PROMOTING;

    /// Returns whether users may write.
    public boolean isWritable() {
      return this == PRIMARY || this == PEER;
    }
  }

  /// Why a side is FROZEN.
  public enum FreezeReason {
    SWITCHOVER,
    /// The other side is the PRIMARY of a later epoch.
    SUPERSEDED,
    /// The cluster was restored from a backup in which this side was not a REPLICA.
    RESTORED,
    /// The cluster was restored from a backup in which this side was a REPLICA or PROMOTING.
    RESTORED_REPLICA;

    /// Returns a phrase that follows "frozen".
    public String describe() {
      return switch (this) {
        case SWITCHOVER -> "for a switchover";
        case SUPERSEDED -> "because the other side was promoted";
        case RESTORED, RESTORED_REPLICA -> "because this cluster was restored from a backup";
      };
    }
  }

  /// The other side.
  ///
  /// @param site the name of that cluster, as it last stated it; empty before that
  public record Peer(String clusterId, String namespace, String site) {
    /// Returns the namespace and its location, for messages.
    public String describe() {
      return "/" + namespace + " at " + siteName();
    }

    /// Returns [#site], or else the cluster's default name.
    public String siteName() {
      return site.isEmpty() ? PartnerSite.defaultName(clusterId) : site;
    }
  }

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
      options = Collections.unmodifiableMap(new TreeMap<>(options));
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

  /// Returns the ID of a pending switchover or failback.
  public Optional<String> pendingRoleChange() {
    return request
        .filter(it -> it.state == Request.State.PENDING)
        .filter(it -> it.kind == Request.Kind.SWITCHOVER || it.kind == Request.Kind.FAILBACK)
        .map(Request::id);
  }

  /// Returns whether the namespace's files come from the other side.
  public boolean isReceiving() {
    return role == Role.REPLICA
        || role == Role.PROMOTING
        || freezeReason.equals(Optional.of(FreezeReason.RESTORED_REPLICA));
  }

  /// Returns a copy with a role other than FROZEN.
  public MirrorConfig withRole(Role changed, long changedEpoch) {
    return new MirrorConfig(
        changed, Optional.empty(), changedEpoch, peer, principal, settings, request);
  }

  /// Returns a FROZEN copy.
  public MirrorConfig withFrozen(FreezeReason reason) {
    return new MirrorConfig(
        Role.FROZEN, Optional.of(reason), epoch, peer, principal, settings, request);
  }

  /// Returns a copy with another description of the other side.
  public MirrorConfig withPeer(Peer changed) {
    return new MirrorConfig(role, freezeReason, epoch, changed, principal, settings, request);
  }

  /// Returns a copy with other settings.
  public MirrorConfig withSettings(Settings changed) {
    return new MirrorConfig(role, freezeReason, epoch, peer, principal, changed, request);
  }

  /// Returns a copy with a new or finished request.
  public MirrorConfig withRequest(Request changed) {
    return new MirrorConfig(
        role, freezeReason, epoch, peer, principal, settings, Optional.of(changed));
  }

  /// Returns a copy with another principal.
  public MirrorConfig withPrincipal(String changed) {
    return new MirrorConfig(role, freezeReason, epoch, peer, changed, settings, request);
  }

  /// Returns the state after a restore from a backup. The roles may have changed since, and the
  /// request may have been executed.
  public MirrorConfig restored() {
    FreezeReason reason = isReceiving() ? FreezeReason.RESTORED_REPLICA : FreezeReason.RESTORED;
    return role == Role.PEER
        ? this
        : new MirrorConfig(
            Role.FROZEN, Optional.of(reason), epoch, peer, principal, settings, Optional.empty());
  }
}
